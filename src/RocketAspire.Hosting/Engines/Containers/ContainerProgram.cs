using System.Net;
using RocketAspire.Platform;
using RocketAspire.Production.Programs;

namespace RocketAspire.Hosting.Engines.Containers;

internal sealed record ContainerProgram(string Name)
{
    public static readonly IReadOnlyList<string> Names = ["docker", "podman"];

    private const string PodmanInfo = "{{.Host.Security.Rootless}} {{.Host.ServiceIsRemote}}";
    private const string DockerInfo = "{{.ServerVersion}} {{.OperatingSystem}} {{.SecurityOptions}} [{{.Name}}]";

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    /// <summary>Whether containers' addresses are addresses of this machine's own networks.</summary>
    public bool IsLocal { get; private init; }

    /// <summary>The release of a Docker engine, such as <c>28.2.2</c>; null for Podman.</summary>
    public string? DockerRelease { get; private init; }

    /// <summary>Returns the first container engine that answers.</summary>
    /// <param name="wanted">The engine that the user named, or null.</param>
    public static ContainerProgram Find(string? wanted)
    {
        var silent = new List<string>();
        foreach (var name in wanted is null ? Names : [wanted])
        {
            var program = new ContainerProgram(name);
            using (var probe = new OuterProgram([name, "--version"], Limit).TryStart())
            {
                if (probe is null) continue;
            }

            var info = program.Run("info", "--format", name == "podman" ? PodmanInfo : DockerInfo);
            // Without a daemon, Docker prints an error and still formats an empty answer.
            var answers = info.IsGood && info.Output.Trim().Length > 0 && !info.Error.Contains("annot connect", StringComparison.Ordinal);
            if (answers) return program.DescribedBy(info.Output.Trim());
            silent.Add($"{name} doesn't answer: {info.Reason}");
        }
        if (silent.Count > 0) throw new RocketMQSettingException($"--engine container: {string.Join("; ", silent)}; {NextStep(silent[0])}");
        throw new RocketMQSettingException(wanted is null
            ? "--engine container: neither docker nor podman is in PATH; install one of them, or use --engine embedded, which needs neither"
            : $"--engine container: {wanted} is not in PATH; install it, or name the other one with --container-engine");
    }

    public Task<ProgramAnswer> RunAsync(IEnumerable<string> arguments, CancellationToken cancellationToken = default) =>
        RunAsync(arguments, Limit, cancellationToken);

    public async Task<ProgramAnswer> RunAsync(IEnumerable<string> arguments, TimeSpan limit, CancellationToken cancellationToken = default)
    {
        var answer = await new OuterProgram([Name], limit) { Token = cancellationToken }.AskAsync(arguments).ConfigureAwait(false);
        if (answer.IsMissing) throw RocketMQSettingException.OfMachine($"--engine container: {Name} is gone");
        return answer;
    }

    /// <summary>Blocks the caller. Use it only while the model is built, which is synchronous.</summary>
    public ProgramAnswer Run(params IEnumerable<string> arguments) => Task.Run(() => RunAsync(arguments)).GetAwaiter().GetResult();

    private ContainerProgram DescribedBy(string info) => this with
    {
        DockerRelease = Name == "podman" ? null : info.Split(' ')[0],
        // Programs of Windows reach only the loopback address of WSL 2.
        IsLocal = SystemProcesses.Current.SharesKernelWithContainers && Environment.GetEnvironmentVariable("WSL_DISTRO_NAME") is null
            && (Name == "podman" ? info == "false false" : IsLocalDocker(info, Dns.GetHostName())),
    };

    /// <summary>An engine in a virtual machine, such as Colima's or Rancher Desktop's, has that machine's name.</summary>
    internal static bool IsLocalDocker(string info, string machine) =>
        info.Contains($"[{machine}]", StringComparison.OrdinalIgnoreCase)
        && !info.Contains(" Desktop", StringComparison.Ordinal) && !info.Contains("rootless", StringComparison.Ordinal);

    private static string NextStep(string problem) =>
        problem.Contains("permission denied", StringComparison.OrdinalIgnoreCase)
            ? "let this user use it (group docker), or use --engine embedded"
            : "start it, or use --engine embedded, which needs neither";
}
