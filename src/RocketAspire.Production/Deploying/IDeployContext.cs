using RocketAspire.Production.Programs;

namespace RocketAspire.Production.Deploying;

/// <param name="Environment">The name of that environment's resource.</param>
internal sealed record ServicesProject(string Environment, string Name);

/// <param name="Name">Null when it is named after the deployment's environment, such as <c>production</c>.</param>
internal sealed record ServicesRelease(string Namespace, string? Name);

/// <summary>What the deployment of a cluster needs from the program that deploys its application. Each step has its own.</summary>
internal interface IDeployContext
{
    CancellationToken Token { get; }

    TimeProvider Time { get; }

    /// <summary>Null when programs run as processes.</summary>
    CommandRunner? Runner { get; }

    IEnumerable<ServicesProject> ComposeProjects { get; }

    IEnumerable<string> ServicesFolders { get; }

    /// <summary>Null when Helm uses kubectl's current context.</summary>
    string? KubeConfig { get; }

    /// <summary>Returns <c>docker</c> or <c>podman</c>.</summary>
    Task<string> ContainerEngineAsync();

    /// <returns>Null while a parameter that names one has no value.</returns>
    Task<IReadOnlyList<ServicesRelease>?> HelmReleasesAsync();

    void Warn(string line);

    /// <summary>Shows the work as a task. The work gets a function that reports its progress.</summary>
    Task ShowAsync(string title, Func<Func<string, Task>, Task> work);

    Task ShowAsync(string title, Func<Task> work) => ShowAsync(title, _ => work());
}
