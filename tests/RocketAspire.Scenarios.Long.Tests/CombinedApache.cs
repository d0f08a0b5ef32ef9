using System.Diagnostics;
using System.Text.Json.Nodes;
using RocketAspire.Client;
using RocketAspire.Clusters.Readiness;
using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Protocol.Config;
using RocketAspire.Scenarios.Tests.Combinations;
using RocketAspire.Scenarios.Tests.Harness;
using RocketAspire.TestSupport;

namespace RocketAspire.Scenarios.Long.Tests;

/// <summary>The nodes and the proxy of an unpacked Apache RocketMQ, with the files that the plan writes for them.</summary>
/// <param name="usesScript">The published <c>setup.sh</c> creates accounts, topic and group.</param>
internal sealed class CombinedApache(Combination combination, string distribution, bool usesScript) : CombinedCluster(combination)
{
    private const string Apache = "org.apache.rocketmq";

    private readonly Combination _combination = combination;
    private int _portOffset;

    public override TimeSpan Limit => TimeSpan.FromMinutes(3);

    protected override (ClusterTopology Topology, IDisposable? Ports) Place(ClusterPlan plan)
    {
        var release = ApacheRelease.Find(ApacheCluster.ReleaseOf(distribution).ToString())!.Value;
        // With the defaults, a broker refuses sends when a busy machine delays them by 200 ms.
        BrokerSetting[] patient = [new(null, "waitTimeMillsInSendQueue", "20000"), new(null, "osPageCacheBusyTimeOutMills", "20000")];
        var block = PortBlock.Reserve(offset => PortCheck.AllFree(At(offset), "0.0.0.0")
            && PortCheck.IsFree(ProxyFile.GrpcPort + offset) && PortCheck.IsFree(ProxyFile.RemotingPort + offset));
        return (At(_portOffset = block.Offset), block);

        ClusterTopology At(int offset) => TopologyPlanner.Place(
            plan with { Settings = [.. plan.Settings, .. patient] },
            new ApachePlacement(release, RocketMQSettings.Loopback, offset, Folder),
            out var problems) ?? throw new InvalidOperationException(problems[0]);
    }

    protected override async Task StartNodesAsync()
    {
        DataFolder.Write(Topology, Folder, static _ => { });
        await Task.WhenAll(Topology.NameServers.Select(node =>
            StartAsync(node.Name, "namesrv", "namesrv.NamesrvStartup", "-c", DataFolder.ConfigFile(Folder, node))));
        await Task.WhenAll(Topology.Brokers.Select(node =>
            StartAsync(node.Name, "broker", "broker.BrokerStartup", "-c", DataFolder.ConfigFile(Folder, node))));
    }

    protected override async Task PrepareAsync(RocketMQConnection connection, ProbeAccount? account)
    {
        if (!usesScript)
        {
            await base.PrepareAsync(connection, account);
            return;
        }

        await WaitAsync(Topology with { Access = null }, connection, account);
        var script = Path.Combine(Folder, SetupScript.Name);
        await File.WriteAllTextAsync(script, SetupScript.Of(_combination.Plan(), Topology, _combination.UsesProxy, Publisher.AppHost), Ct);
        await File.WriteAllTextAsync(Path.Combine(Folder, Publication.AccessScript), Publication.AccessText, Ct);
        var start = new ProcessStartInfo("sh", [script]);
        start.Environment["ROCKETMQ_HOME"] = distribution;
        if (Topology.Access is { } access)
        {
            start.Environment[PublishedSecrets.KeyVariable] = access.Nodes.AccessKey;
            start.Environment[PublishedSecrets.SecretVariable] = access.NodesSecret;
            foreach (var declared in access.Accounts) start.Environment[declared.Variable] = declared.Secret;
        }

        var (code, output, errors) = await RunningProgram.RunAsync(start, Timeout.InfiniteTimeSpan, Ct);
        Assert.True(code == 0, output + errors);
    }

    protected override async Task<(string Remoting, string Grpc)> StartProxyAsync()
    {
        var settings = JsonNode.Parse(ProxyFile.Write(Topology, _portOffset, metricsPort: null, RocketMQSettings.Loopback))!;
        (settings["localServeAddr"], settings["topicRouteServiceCacheRefreshSeconds"]) = (RocketMQSettings.Loopback, 1);
        if (Topology.Access?.Nodes is { } own)
            settings["innerClientAuthenticationCredentials"] = $$"""{"accessKey":"{{own.AccessKey}}","secretKey":"{{own.SecretKey}}"}""";
        var file = Path.Combine(Folder, ProxyFile.Name);
        await File.WriteAllTextAsync(file, settings.ToJsonString(), Ct);
        await StartAsync("proxy", "proxy", "proxy.ProxyStartup", "-pc", file);
        return ($"127.0.0.1:{ProxyFile.RemotingPort + _portOffset}", $"127.0.0.1:{ProxyFile.GrpcPort + _portOffset}");
    }

    private Task StartAsync(string node, string role, string main, params string[] arguments)
    {
        var home = Directory.CreateDirectory(Path.Combine(Folder, node, "conf")).Parent!.FullName;
        var logging = $"-Drmq.logback.configurationFile={home}/conf/rmq.{role}.logback.xml";
        return Keep(new JavaNode(distribution, home, [logging, $"{Apache}.{main}", .. arguments])).StartedAsync();
    }
}
