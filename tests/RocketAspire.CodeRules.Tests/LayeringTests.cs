using System.Xml.Linq;

namespace RocketAspire.CodeRules.Tests;

/// <summary>Project references point one way, as docs/ARCHITECTURE.md draws them.</summary>
public sealed class LayeringTests
{
    private static readonly Dictionary<string, string[]> Allowed = new(StringComparer.Ordinal)
    {
        ["RocketAspire.Protocol.Generator"] = [],
        ["RocketAspire.Protocol"] = ["RocketAspire.Protocol.Generator"],
        ["RocketAspire.Platform"] = [],
        ["RocketAspire.Remoting"] = ["RocketAspire.Protocol", "RocketAspire.Platform"],
        ["RocketAspire.NameServer"] = ["RocketAspire.Remoting"],
        ["RocketAspire.Store"] = ["RocketAspire.Protocol", "RocketAspire.Platform"],
        ["RocketAspire.Raft"] = [],
        ["RocketAspire.Broker"] = ["RocketAspire.Raft", "RocketAspire.Store", "RocketAspire.Remoting"],
        ["RocketAspire.Faults"] = ["RocketAspire.Broker", "RocketAspire.Store", "RocketAspire.Remoting"],
        ["RocketAspire.Client.Core"] = ["RocketAspire.Remoting"],
        ["RocketAspire.Client"] = ["RocketAspire.Client.Core"],
        ["RocketAspire.Cap"] = ["RocketAspire.Client"],
        ["RocketAspire.EntityFrameworkCore"] = ["RocketAspire.Client"],
        ["RocketAspire.Proxy"] = ["RocketAspire.Client"],
        ["RocketAspire.Testing"] =
        [
            "RocketAspire.Protocol", "RocketAspire.Remoting", "RocketAspire.Client", "RocketAspire.Clusters", "RocketAspire.Local",
            "RocketAspire.NameServer", "RocketAspire.Broker", "RocketAspire.Raft", "RocketAspire.Store", "RocketAspire.Faults",
        ],
        ["RocketAspire.Operations"] = ["RocketAspire.Client"],
        ["RocketAspire.Console"] = ["RocketAspire.Operations"],
        ["RocketAspire.ServiceDefaults"] = [],
        ["RocketAspire.Server"] =
        [
            "RocketAspire.NameServer",
            "RocketAspire.Broker",
            "RocketAspire.Proxy",
            "RocketAspire.Faults",
            "RocketAspire.ServiceDefaults",
        ],
        ["RocketAspire.Clusters"] = ["RocketAspire.Client", "RocketAspire.Operations"],
        ["RocketAspire.Local"] = ["RocketAspire.Clusters", "RocketAspire.NameServer", "RocketAspire.Broker"],
        ["RocketAspire.Production"] = ["RocketAspire.Clusters", "RocketAspire.Operations"],
        ["RocketAspire.Hosting"] = ["RocketAspire.Client", "RocketAspire.Clusters", "RocketAspire.Operations", "RocketAspire.Production"],
        ["RocketAspire.Tool"] = ["RocketAspire.Operations", "RocketAspire.Local", "RocketAspire.Production", "RocketAspire.Proxy"],
        ["RocketAspire.Bench"] = ["RocketAspire.Client", "RocketAspire.Server", "RocketAspire.Local", "RocketAspire.Testing"],
        ["RocketAspire.Benchmarks"] = ["RocketAspire.Client", "RocketAspire.Store"],
        ["RocketAspire.OutboxBench"] = ["RocketAspire.EntityFrameworkCore"],
        ["RocketAspire.Testing.Proxy"] = ["RocketAspire.Testing", "RocketAspire.Proxy"],
        ["RocketAspire.AppHost"] =
            ["RocketAspire.Hosting", "RocketAspire.Server", "RocketAspire.Console", "OrderApi", "OrderWorker", "OrderNotifier"],
        ["Hello"] = ["RocketAspire.Client.Core"],
        ["CapOrders"] = ["RocketAspire.Cap"],
        ["CommonBugs.Tests"] = ["OrderApi", "OrderWorker", "OrderNotifier", "RocketAspire.Testing"],
        ["OrderShared"] = ["RocketAspire.EntityFrameworkCore"],
        ["OrderApi"] = ["OrderShared", "RocketAspire.ServiceDefaults"],
        ["OrderWorker"] = ["OrderShared", "RocketAspire.ServiceDefaults"],
        ["OrderNotifier"] = ["OrderShared", "RocketAspire.ServiceDefaults"],
        ["OrderWorker.Tests"] = ["OrderWorker", "RocketAspire.Testing"],
    };

    [Fact]
    public void References_point_one_way()
    {
        var problems = new List<string>();
        foreach (var file in Repository.Files("*.csproj").Where(static path => path.Split('/')[0] is not ("tests" or "templates")))
        {
            var name = Path.GetFileNameWithoutExtension(file);
            if (!Allowed.TryGetValue(name, out var allowed))
            {
                problems.Add($"{name} has no place in the layers yet: give it one here and in docs/ARCHITECTURE.md");
                continue;
            }

            problems.AddRange(
                ReferencesOf(file).Except(allowed, StringComparer.Ordinal).Select(reference => $"{name} must not reference {reference}")
            );
        }

        Assert.True(problems.Count == 0, string.Join(Environment.NewLine, problems));
    }

    [Fact]
    public void The_store_knows_no_socket_the_protocol_no_clock_clusters_no_Aspire_and_the_load_tool_no_server()
    {
        string[] forbiddenInStore = ["System.Net.Sockets", "RemotingConnection", "RemotingClient"];
        string[] forbiddenInClusters = ["using Aspire."];
        string[] forbiddenInLoadTool = ["RocketAspire.Broker", "RocketAspire.NameServer", "RocketAspire.Testing", "RocketAspire.Local"];
        string[] forbiddenInProtocol =
        [
            "System.Net.Sockets",
            "DateTime.UtcNow",
            "DateTimeOffset.UtcNow",
            "Environment.TickCount",
            "File.Read",
            "File.Write",
        ];
        var problems = Repository
            .SourceFiles()
            .SelectMany(file => (
                    file.StartsWith("src/RocketAspire.Store/", StringComparison.Ordinal) ? forbiddenInStore
                    : file.StartsWith("src/RocketAspire.Protocol/", StringComparison.Ordinal) ? forbiddenInProtocol
                    : file.Split('/') is ["src", "RocketAspire.Clusters" or "RocketAspire.Production", ..] ? forbiddenInClusters
                    : file.Split('/') is ["bench", "RocketAspire.Bench", _] ? forbiddenInLoadTool
                    : []
                ).Where(word => Repository.Lines(file).Any(line => line.Contains(word, StringComparison.Ordinal))).Select(word => $"{file} speaks of {word}"))
            .ToList();

        Assert.True(problems.Count == 0, string.Join(Environment.NewLine, problems));
    }

    [Fact]
    public void Only_the_platform_project_asks_for_the_system_or_calls_it()
    {
        string[] forbidden =
        [
            "OperatingSystem.Is", "IsOSPlatform", "DllImport", "LibraryImport", "PosixSignal", "\"/proc/", "SetUnixFileMode", "DriveInfo",
            // These need retries on Windows, or a sweep after a kill.
            "File.Move(", "Directory.Move(", "Directory.Delete(", "CreateTempSubdirectory",
        ];
        var problems = Repository.SourceFiles()
            .Where(static file => file.Split('/')[0] is not ("tests" or "bench"))
            .Where(static file => !file.StartsWith("src/RocketAspire.Platform/", StringComparison.Ordinal))
            .SelectMany(file => forbidden
                .Where(word => Repository.Lines(file).Any(line => line.Contains(word, StringComparison.Ordinal)))
                .Select(word => $"{file} uses {word}, which belongs in RocketAspire.Platform"))
            .ToList();

        Assert.True(problems.Count == 0, string.Join(Environment.NewLine, problems));
    }

    private static IEnumerable<string> ReferencesOf(string project) =>
        XDocument.Load(Path.Combine(Repository.Root, project)).Descendants()
            .Where(static item => item.Name.LocalName is "ProjectReference" or "OnDemandProject")
            .Select(static item => (string)item.Attribute("Include")!)
            .Where(static path => path != "@(OnDemandProject)")
            .Select(static path => Path.GetFileNameWithoutExtension(path.Replace('\\', '/')));
}
