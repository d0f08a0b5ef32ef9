using System.Diagnostics;
using System.Globalization;
using Aspire.Hosting;
using Microsoft.Extensions.Configuration;
using RocketAspire.Clusters.Settings;
using RocketAspire.Hosting.Settings;
using RocketAspire.Platform;

namespace RocketAspire.Hosting.Standalone;

/// <summary>What Aspire has to know before an AppHost's builder exists: whether there is a dashboard, and where.</summary>
internal static class BuilderOptions
{
    private const string DotnetRun = "dotnet";
    private const string RandomPorts = "DcpPublisher:RandomizePorts";
    private const string ToolProcess = "ASPIRE_CLI_PID";
    private const string PlainAllowed = "ASPIRE_ALLOW_UNSECURED_TRANSPORT";

    /// <summary>
    /// Aspire asks the package feeds for a newer version at each start: two seconds of processor time that the nodes need.
    /// </summary>
    private static readonly string[] NoVersionCheck = ["--ASPIRE_VERSION_CHECK_DISABLED=true"];

    /// <summary>The AppHost ends after its nodes. Apache's get 40 s, and the control plane needs time after that.</summary>
    private static readonly (string Key, string Value)[] OrderlyShutdown =
        [("DcpPublisher:WaitForResourceCleanup", "true"), ("shutdownTimeoutSeconds", "55")];

    /// <summary>As in the AppHost's launch profile, which a program that is started without it lacks.</summary>
    private static readonly (string Key, int Port)[] Addresses =
        [("ASPNETCORE_URLS", 18888), ("ASPIRE_DASHBOARD_OTLP_ENDPOINT_URL", 18889), ("ASPIRE_DASHBOARD_OTLP_HTTP_ENDPOINT_URL", 18890)];

    /// <summary>Checks the whole command line: an AppHost that is there for its clusters has no other switches than theirs.</summary>
    public static DistributedApplicationOptions Read(string[] args, HostKind kind)
    {
        args = [.. WithValuesOfFlags(args)];
        using var configuration = new ConfigurationManager();
        // As the builder will read them.
        configuration.AddJsonFile(Path.GetFullPath("appsettings.json"), optional: true).AddEnvironmentVariables().AddCommandLine(args);
        var reader = new SettingsReader();
        var settings = reader.ReadAll(configuration);
        var hasDashboard = settings is { Dashboard: true, Doctor: false, Publish: null };
        var dashboard = hasDashboard ? DashboardAddresses(configuration, settings) : [];
        var shutdown = OrderlyShutdown.Where(s => configuration[s.Key] is null).Select(static s => $"--{s.Key}={s.Value}");
        var options = new DistributedApplicationOptions
        {
            // The user's switches come last, so that they win.
            Args = [.. NoVersionCheck, .. shutdown, .. EndsWithDotnetRun(configuration), .. dashboard, .. args],
            DisableDashboard = !hasDashboard,
        };
        reader.Accept(options.Args);
        HostKinds.Set(options, kind, reader);
        return options;
    }

    /// <summary>.NET's configuration would take the switch after a flag such as <c>--sample</c> for the flag's value.</summary>
    private static IEnumerable<string> WithValuesOfFlags(string[] args) => args.Select((arg, index) =>
    {
        var isFlag = arg is ['-', '-', .. var name] && ClusterOptions.Find(name.ToLowerInvariant()) is { IsFlag: true };
        return isFlag && args.ElementAtOrDefault(index + 1) is ['-', '-', ..] ? arg + "=true" : arg;
    });

    /// <summary>
    /// Aspire watches its own command line tool, and ends when that was killed: <c>dotnet run</c> is watched in the same way.
    /// </summary>
    private static IEnumerable<string> EndsWithDotnetRun(ConfigurationManager configuration) =>
        configuration[ToolProcess] is null && DotnetRunId() is { } id
            ? [string.Create(CultureInfo.InvariantCulture, $"--{ToolProcess}={id}")]
            : [];

    /// <summary>The usual addresses, moved as the cluster's ports are; any free ones where another AppHost has them.</summary>
    private static IEnumerable<string> DashboardAddresses(ConfigurationManager configuration, RocketMQSettings settings)
    {
        // Aspire's tools, or a launch profile of the user's, have chosen others.
        if (configuration.GetValue<bool>(RandomPorts)) yield break;
        var given = configuration[Addresses[0].Key];
        if (given is not null && given != Url(Addresses[0].Port)) yield break;
        yield return $"--{PlainAllowed}=true";
        var offset = settings.PortOffset ?? 0;
        var areFree = settings.PortOffset is not null && Addresses.All(a => PortCheck.IsFree(a.Port + offset));
        foreach (var (key, port) in Addresses) yield return $"--{key}={(areFree ? Url(port + offset) : "")}";
    }

    private static string Url(int port) => string.Create(CultureInfo.InvariantCulture, $"http://127.0.0.1:{port}");

    /// <summary>The id of <c>dotnet run</c>; null when something else started the AppHost, which may outlive that.</summary>
    /// <remarks>Null on Windows too, where <c>dotnet run</c> puts the AppHost into a job that ends with it.</remarks>
    private static int? DotnetRunId()
    {
        if (SystemProcesses.Current.ParentId is not { } id) return null;
        try
        {
            using var parent = Process.GetProcessById(id);
            return parent.ProcessName == DotnetRun ? id : null;
        }
        catch (ArgumentException)
        {
            return null;
        }
    }
}
