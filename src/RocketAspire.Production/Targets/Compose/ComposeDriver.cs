using RocketAspire.Production.Programs;
using RocketAspire.Production.Publishing.Compose;

namespace RocketAspire.Production.Targets.Compose;

internal enum Recreation
{
    IfChanged,
    Never,
    Always,
}

/// <summary>The calls of Compose on one published folder, for deployments and for the tool's commands.</summary>
/// <param name="program">Compose, with the options that reach the cluster's project.</param>
internal sealed class ComposeDriver(OuterProgram program, string folder)
{
    /// <summary>A deployment connects before it writes the folder, so each call looks for the files.</summary>
    private OuterProgram Compose => program.With(ComposeProject.FileOptions(folder));

    public OuterProgram AllServices => Compose.With("ps", "--all", "--services");

    public OuterProgram RunningServices => Compose.With("ps", "--status", "running", "--services");

    /// <summary>Prints a line of JSON for each container.</summary>
    public OuterProgram Containers => Compose.With("ps", "--all", "--format", "json");

    /// <summary>Starts the services with those that they need, and waits for their health.</summary>
    public OuterProgram StartHealthy(Recreation recreation, params IEnumerable<string> services) =>
        Compose.With("up", "--detach", "--wait").With(OptionOf(recreation)).With(services);

    public OuterProgram StartHealthyAlone(Recreation recreation, string service) => StartHealthy(recreation, "--no-deps", service);

    public OuterProgram StartAlone(Recreation recreation, string service) =>
        Compose.With("up", "--detach", "--no-deps").With(OptionOf(recreation)).With(service);

    public OuterProgram Create(string service) => Compose.With("up", "--no-start", "--no-deps", service);

    public OuterProgram Stop(string service) => Compose.With("stop", service);

    public OuterProgram Remove(IEnumerable<string> services) => Compose.With("rm", "--force").With(services);

    /// <summary>Runs the service in a container of its own, which goes at its end.</summary>
    public OuterProgram RunOnce(string service, params IEnumerable<string> options) =>
        Compose.With("run", "--rm", "--no-deps").With(options).With("-T", service);

    /// <summary>The same with a shell in the place of the service's program.</summary>
    public OuterProgram RunShell(string service, string shell) =>
        Compose.With("run", "--rm", "--no-deps", "-T", "--entrypoint", shell, service);

    /// <summary>Runs its further words in the service's container.</summary>
    public OuterProgram Inside(string service) => Compose.With("exec", "-T", service);

    private static string[] OptionOf(Recreation recreation) => recreation switch
    {
        Recreation.Never => ["--no-recreate"],
        Recreation.Always => ["--force-recreate"],
        _ => [],
    };
}
