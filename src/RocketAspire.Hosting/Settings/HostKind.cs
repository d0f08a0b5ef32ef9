using System.Reflection;
using System.Runtime.CompilerServices;
using Aspire.Hosting;

namespace RocketAspire.Hosting.Settings;

/// <summary>What a cluster means to its AppHost, which decides what happens when the cluster can't start.</summary>
/// <remarks>A broker is one part of an application, but it is all that an AppHost for clusters has.</remarks>
internal enum HostKind
{
    /// <summary>An application with a cluster in it: the cluster's resource fails with one line in its log, and the rest goes on.</summary>
    Application,

    /// <summary>An AppHost that exists for its clusters: it prints the reason in one line and ends with an exit code.</summary>
    Cluster,

    /// <summary>The same, run by <see cref="RocketMQAppHost.RunAsync"/>, which takes the reason as an exception.</summary>
    ClusterByRun,
}

/// <summary>
/// Carries what an AppHost's first line found out to its clusters. The key is the builder's options object, which Aspire registers as a
/// service.
/// </summary>
internal static class HostKinds
{
    private static readonly ConditionalWeakTable<DistributedApplicationOptions, Launch> Launches = [];

    /// <summary>An AppHost that runs inside another program, such as a test, must not end the process.</summary>
    public static HostKind Of(IDistributedApplicationBuilder app) =>
        LaunchOf(OptionsOf(app)).Kind is var kind && kind == HostKind.Cluster && app.AppHostAssembly != Assembly.GetEntryAssembly()
            ? HostKind.Application
            : kind;

    public static SettingsReader ReaderOf(IDistributedApplicationBuilder app) => LaunchOf(OptionsOf(app)).Reader;

    public static void Set(DistributedApplicationOptions options, HostKind kind, SettingsReader? reader = null) =>
        Launches.AddOrUpdate(options, new(kind, reader ?? new()));

    public static DistributedApplicationOptions OptionsOf(IDistributedApplicationBuilder app) =>
        app.Services.FirstOrDefault(static service => service.ServiceType == typeof(DistributedApplicationOptions))
            ?.ImplementationInstance as DistributedApplicationOptions ?? new();

    private static Launch LaunchOf(DistributedApplicationOptions options) =>
        Launches.GetValue(options, static _ => new(HostKind.Application, new()));

    private sealed record Launch(HostKind Kind, SettingsReader Reader);
}
