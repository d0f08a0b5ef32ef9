using System.Net;
using RocketAspire.Platform;
using RocketAspire.Production.Programs;

namespace RocketAspire.Hosting.Engines.Containers;

/// <summary>The program <c>docker</c> or <c>podman</c>; both take the same commands.</summary>
/// <param name="Name"><c>docker</c> or <c>podman</c>.</param>
internal sealed record ContainerProgram(string Name)
{
    public static readonly IReadOnlyList<string> Names = ["docker", "podman"];

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    /// <summary>Whether containers' addresses are addresses of this machine's own networks.</summary>
    public bool IsLocal { get; private init; }

    /// <summary>The release of a Docker engine, such as <c>28.2.2</c>; null for Podman.</summary>
    public string? DockerRelease { get; private init; }

    /// <summary>Returns the first container engine that answers.</summary>
    /// <param name="wanted">The engine that the user named, or null.</param>
    /// <exception cref="RocketMQSettingException">No engine answers. The message names the next step.</exception>
    public static ContainerProgram Find(string? wanted)
    {
        var silent = new List<string>();
        foreach (var name in wanted is null ? Names : [wanted])
        {
            var program = new ContainerProgram(name);
            if (program.Ask(out var isLocal, out var release) is not { } problem)
                return program with { IsLocal = isLocal, DockerRelease = release };
            if (problem.Length > 0) silent.Add($"{name} doesn't answer: {problem}");
        }
        if (silent.Count > 0) throw new RocketMQSettingException($"--engine container: {string.Join("; ", silent)}; {NextStep(silent[0])}");
        throw new RocketMQSettingException(wanted is null
            ? "--engine container: neither docker nor podman is in PATH; install one of them, or use --engine embedded, which needs neither"
            : $"--engine container: {wanted} is not in PATH; install it, or name the other one with --container-engine");
    }

    /// <exception cref="RocketMQSettingException">It can't be started any more.</exception>
    public Task<ProgramAnswer> RunAsync(IEnumerable<string> arguments, CancellationToken cancellationToken = default) =>
        RunAsync(arguments, Limit, cancellationToken);

    /// <exception cref="RocketMQSettingException">It can't be started any more.</exception>
    public async Task<ProgramAnswer> RunAsync(IEnumerable<string> arguments, TimeSpan limit, CancellationToken cancellationToken = default)
    {
        var answer = await new OuterProgram([Name], limit) { Token = cancellationToken }.AskAsync(arguments).ConfigureAwait(false);
        if (answer.IsMissing) throw new RocketMQSettingException($"--engine container: {Name} is gone", RocketMQSettingException.Machine);
        return answer;
    }

    /// <summary>Blocks the caller. Use it only while the model is built, which is synchronous.</summary>
    public ProgramAnswer Run(params IEnumerable<string> arguments) => Task.Run(() => RunAsync(arguments)).GetAwaiter().GetResult();

    // Null when it answers; empty when there is no such program.
    private string? Ask(out bool isLocal, out string? dockerRelease)
    {
        isLocal = false;
        dockerRelease = null;
        var format = Name == "podman"
            ? "{{.Host.Security.Rootless}} {{.Host.ServiceIsRemote}}"
            : "{{.ServerVersion}} {{.OperatingSystem}} {{.SecurityOptions}} [{{.Name}}]";
        using (var probe = new OuterProgram([Name, "--version"], Limit).TryStart())
        {
            if (probe is null) return "";
        }
        var answer = Run("info", "--format", format);
        // Without a daemon, Docker prints an error and still formats an empty answer.
        if (!answer.IsGood || answer.Output.Trim().Length == 0 || answer.Error.Contains("annot connect", StringComparison.Ordinal))
            return answer.Reason;
        if (Name != "podman") dockerRelease = answer.Output.Trim().Split(' ')[0];
        // Programs of Windows reach only the loopback address of WSL 2.
        isLocal = SystemProcesses.Current.SharesKernelWithContainers && Environment.GetEnvironmentVariable("WSL_DISTRO_NAME") is null
            && (Name == "podman" ? answer.Output.Trim() == "false false" : IsLocalDocker(answer.Output, Dns.GetHostName()));
        return null;
    }

    /// <summary>An engine in a virtual machine, such as Colima's or Rancher Desktop's, has that machine's name.</summary>
    internal static bool IsLocalDocker(string info, string machine) =>
        info.Contains($"[{machine}]", StringComparison.OrdinalIgnoreCase)
        && !info.Contains(" Desktop", StringComparison.Ordinal) && !info.Contains("rootless", StringComparison.Ordinal);

    private static string NextStep(string problem) =>
        problem.Contains("permission denied", StringComparison.OrdinalIgnoreCase)
            ? "let this user use it (group docker), or use --engine embedded"
            : "start it, or use --engine embedded, which needs neither";
}
