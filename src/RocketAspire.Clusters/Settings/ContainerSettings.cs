using RocketAspire.Clusters.Engines;

namespace RocketAspire.Clusters.Settings;

internal sealed record ContainerSettings
{
    /// <summary><c>docker</c> or <c>podman</c>; null means the first that answers.</summary>
    public string? Program { get; init; }

    /// <summary>Null means Apache's.</summary>
    public string? Image { get; init; }

    /// <summary>Null means the one that is pinned for Apache's image, and <c>latest</c> for another.</summary>
    public string? ImageTag { get; init; }

    /// <summary>A registry that holds the images under the same names; null leaves it to the engine.</summary>
    public string? Registry { get; init; }

    /// <summary>Options of the JVM that say how much memory a node may take.</summary>
    public string Heap { get; init; } = RocketMQImages.DefaultHeap;

    /// <summary>Whether the user gave <see cref="Heap"/>. Published brokers have a larger default.</summary>
    internal bool IsHeapChosen { get; init; }

    /// <summary>For a local run. A DLedger leader keeps 4 MB for each thread that writes, and loses messages without room.</summary>
    internal string HeapOf(bool isDLedger) => isDLedger && !IsHeapChosen && Heap == RocketMQImages.DefaultHeap ? "-Xms256m -Xmx1g" : Heap;

    /// <summary>Null: local nodes run with the repair, and a published cluster stays as it is.</summary>
    internal bool? OffsetsRepair { get; init; }

    /// <summary><c>bridge</c>, <c>host</c> or <c>shared</c>; null leaves the choice to the engine.</summary>
    internal string? Network { get; init; }

    /// <summary>Nodes share the host's network instead of having one of their own.</summary>
    public bool OnHostNetwork => Network == "host";

    /// <summary>
    /// Whether temporary stores are volumes of the engine instead of folders; null means unless root runs the AppHost, who alone can remove
    /// such folders.
    /// </summary>
    public bool? Volumes { get; init; }

    /// <summary>Whether Apache's dashboard runs beside the cluster; null means unless a test runs the AppHost.</summary>
    public bool? Dashboard { get; init; }

    public bool Proxy { get; init; }

    /// <summary>Where Apache's images are. Docker takes it for granted, Podman asks which registry is meant.</summary>
    private const string DefaultRegistry = "docker.io";

    /// <summary>The image of name servers and brokers in full; a name that the user gave may be one of this machine's own.</summary>
    public string FullImage => Image is { } own ? WithRegistry(Registry, WithTag(own, ImageTag))
        : WithRegistry(Registry ?? DefaultRegistry, WithTag(RocketMQImages.Image, ImageTag ?? RocketMQImages.ImageTag));

    public string FullDashboardImage =>
        WithRegistry(Registry ?? DefaultRegistry, WithTag(RocketMQImages.DashboardImage, RocketMQImages.DashboardTag));

    private static string WithTag(string image, string? tag)
    {
        var hasTag = image.Contains('@', StringComparison.Ordinal) || image.LastIndexOf(':') > image.LastIndexOf('/');
        return hasTag ? image : $"{image}:{tag ?? "latest"}";
    }

    private static string WithRegistry(string? registry, string image) => registry is null ? image : $"{registry.TrimEnd('/')}/{image}";
}
