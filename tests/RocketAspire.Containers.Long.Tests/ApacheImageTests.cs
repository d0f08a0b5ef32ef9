using System.Text.RegularExpressions;
using RocketAspire.Hosting;
using RocketAspire.Hosting.Engines.Containers;
using RocketAspire.TestSupport;

namespace RocketAspire.Containers.Long.Tests;

/// <summary>
/// What containers of Apache's own image are given; the engine is a program that only answers questions, so that no image is needed.
/// </summary>
public sealed partial class ApacheImageTests : IDisposable
{
    private readonly TemporaryFolder _programs = new();
    private readonly string _path = Environment.GetEnvironmentVariable("PATH")!;

    public ApacheImageTests()
    {
        _programs.WriteProgram(
            "podman", "#!/bin/sh\ncase \"$1 $2\" in 'info --format') echo 'false false';; 'image inspect') exit 1;; esac\n");
        Environment.SetEnvironmentVariable("PATH", _programs.Path + ":" + _path);
    }

    public void Dispose()
    {
        Environment.SetEnvironmentVariable("PATH", _path);
        _programs.Dispose();
    }

    [Fact]
    public async Task Nodes_run_Apaches_scripts_with_a_small_heap_mounted_settings_and_their_own_address()
    {
        var nodes = await NodesAsync("--topology", "dledger");
        Assert.Equal(6, nodes.Count);
        Assert.All(nodes, n =>
        {
            Assert.True(n.TryGetContainerImageName(out var image));
            Assert.Matches("^docker[.]io/apache/rocketmq:5[.]5[.][0-9]+$", image);
            Assert.Single(n.Annotations.OfType<ContainerMountAnnotation>());
            var endpoint = Assert.Single(n.Annotations.OfType<EndpointAnnotation>());
            Assert.Equal((endpoint.Port, false), (endpoint.TargetPort, endpoint.IsProxied));
        });
        var broker = nodes.Single(n => n.Name == "broker-a-n1");
        Assert.Equal(["sh", "/etc/rocketmq/run-node.sh", "mqbroker", "-c", "/etc/rocketmq/broker-a-n1.conf"], await ArgumentsAsync(broker));
        Assert.StartsWith("-Xms256m -Xmx1g ", (string)(await EnvironmentAsync(broker))["JAVA_OPT_EXT"], StringComparison.Ordinal);
        var address = broker.Identity.Address;
        var conf = broker.Identity.Cluster.Topology!.Brokers.Single(b => b.Name == "broker-a-n1").Conf;
        Assert.Equal(address[..address.IndexOf(':', StringComparison.Ordinal)], conf.Get("brokerIP1"));
        Assert.Equal(conf.Get("brokerIP1"), conf.Get("brokerIP2"));
        Assert.Contains($"n1-{conf.Get("brokerIP1")}:", conf.Get("dLegerPeers"), StringComparison.Ordinal);
        Assert.Equal(("/home/rocketmq/store", "0.0.0.0"), (conf.Get("storePathRootDir"), conf.Get("bindAddress")));
        // Only our own nodes know how to hand on an address.
        Assert.Null(broker.Identity.Cluster.Topology.Brokers[0].LeaderAddress);
        var runtime = await RuntimeArgumentsAsync(broker);
        Assert.Contains($":ip={conf.Get("brokerIP1")}", runtime, StringComparison.Ordinal);
        Assert.Contains("/broker-a-n1/container,target=/etc/rocketmq,readonly ", runtime, StringComparison.Ordinal);
        // What closes its files in order needs no recovery.
        Assert.Contains("--stop-timeout 40", runtime, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Heap_registry_and_tag_are_settings()
    {
        var nodes = await NodesAsync(
            "--topology",
            "single",
            "--heap",
            "-Xmx1g",
            "--image-registry",
            "registry.example.com:5000",
            "--image-tag",
            "5.3.1"
        );
        Assert.All(nodes, n =>
            Assert.Equal("registry.example.com:5000/apache/rocketmq:5.3.1", n.TryGetContainerImageName(out var image) ? image : null)
        );
        Assert.StartsWith("-Xms256m -Xmx1g ", (string)(await EnvironmentAsync(nodes[0]))["HEAP_OPTS"], StringComparison.Ordinal);
        nodes = await NodesAsync("--topology", "single", "--image", "mirror/rocketmq@sha256:0123");
        Assert.Equal("mirror/rocketmq@sha256:0123", nodes[0].TryGetContainerImageName(out var digest) ? digest : null);
    }

    [Fact]
    public async Task On_the_hosts_network_nodes_share_its_loopback_and_each_keeps_its_own_store()
    {
        await using var builder = await BuilderAsync("--topology", "2m-2s-sync", "--network", "host");
        var nodes = builder.Resources.OfType<IRocketMQNode>().ToList();
        Assert.All(nodes, n => Assert.StartsWith("127.0.0.1:", n.Address, StringComparison.Ordinal));
        var lines = new List<string>();
        foreach (var node in nodes) lines.Add(string.Join(' ', await ArgumentsAsync(node)));
        Assert.All(lines, static l => Assert.Contains(" --network host ", l, StringComparison.Ordinal));
        // --add-host resolves the name of the container without a DNS server, for whose answer a JVM would wait when it starts.
        Assert.Contains("--hostname namesrv-1 --add-host namesrv-1:127.0.0.1", lines[0], StringComparison.Ordinal);
        Assert.Contains("--env JAVA_OPT_EXT ", lines[0], StringComparison.Ordinal);
        Assert.EndsWith("/run-node.sh mqnamesrv -c /etc/rocketmq/namesrv-1.conf", lines[0], StringComparison.Ordinal);
        Assert.Equal(6, lines.Select(static l => Store().Match(l).Groups[1].Value).Where(static s => s.Length > 0).Distinct().Count());
    }

    [Theory]
    [InlineData("bridge")]
    [InlineData("host")]
    public async Task A_later_call_describes_the_same_containers_anew(string network)
    {
        await using var builder = await BuilderAsync("--network", network);
        var cluster = builder.Resources.OfType<RocketMQClusterResource>().Single();
        var node = cluster.Nodes.Single(static n => n.Name == "broker-a");
        var (arguments, runtime, annotations) = (await ArgumentsAsync(node), await RuntimeArgumentsAsync(node), node.Annotations.Count);

        builder.CreateResourceBuilder(cluster).WithBrokerSetting("maxMessageSize", "1000");

        Assert.Same(node, cluster.Nodes.Single(static n => n.Name == "broker-a"));
        Assert.Equal(arguments, await ArgumentsAsync(node));
        Assert.Equal(runtime, await RuntimeArgumentsAsync(node));
        Assert.Equal(annotations, node.Annotations.Count);
    }

    [Fact]
    public async Task Dashboard_and_proxy_come_beside_the_cluster_when_asked_for()
    {
        await using var builder = await BuilderAsync("--topology", "single", "--dashboard", "true", "--proxy", "true");
        var dashboard = builder.Resources.OfType<ContainerResource>().Single(r => r.Name == "rocketmq-dashboard");
        var cluster = builder.Resources.OfType<RocketMQClusterResource>().Single();
        Assert.Equal(cluster.Topology!.NameServerList, (await EnvironmentAsync(dashboard))["ROCKETMQ_CONFIG_NAMESRVADDRS_0"]);
        Assert.Equal(8082, dashboard.Annotations.OfType<EndpointAnnotation>().Single().Port);
        Assert.DoesNotContain(":8082", cluster.ConsoleUrl!, StringComparison.Ordinal);
        var proxy = builder.Resources.OfType<ContainerResource>().Single(r => r.Name == "rocketmq-proxy");
        Assert.Equal(["mqproxy", "-pc", "/etc/rocketmq/rmq-proxy.json"], (await ArgumentsAsync(proxy))[2..]);
        Assert.DoesNotContain(cluster.Nodes, n => n == (IResource)proxy);
    }

    [Theory]
    [InlineData("28.2.2 Ubuntu 24.04 LTS [name=seccomp] [laptop]", true)]
    [InlineData("28.2.2 Ubuntu 24.04 LTS [name=seccomp name=rootless] [laptop]", false)]
    [InlineData("28.2.2 Docker Desktop [name=seccomp] [docker-desktop]", false)]
    [InlineData("28.2.2 Ubuntu 24.04 LTS [name=seccomp] [colima]", false)]
    [InlineData("28.2.2 Rancher Desktop WSL Distribution [name=seccomp] [laptop]", false)]
    public void Only_an_engine_on_this_machine_itself_has_addresses_that_it_reaches(string info, bool isLocal) =>
        Assert.Equal(isLocal, ContainerProgram.IsLocalDocker(info, "laptop"));

    private async Task<IReadOnlyList<RocketMQContainerResource>> NodesAsync(params string[] args)
    {
        await using var builder = await BuilderAsync(args);
        return [.. builder.Resources.OfType<RocketMQContainerResource>()];
    }

    // A temporary folder of the AppHost's own goes with the application, which is never built here.
    private Task<IDistributedApplicationTestingBuilder> BuilderAsync(params string[] args) =>
        DistributedApplicationTestingBuilder.CreateAsync<Projects.RocketAspire_AppHost>(
            [
                "--engine",
                "container",
                "--container-engine",
                "podman",
                "--port-offset",
                "auto",
                "--data-path",
                Path.Combine(_programs.Path, "data"),
                .. args,
            ],
            Ct
        );

    private static async Task<string[]> ArgumentsAsync(IResourceWithArgs resource)
    {
        var args = new List<object>();
        foreach (var annotation in resource.Annotations.OfType<CommandLineArgsCallbackAnnotation>())
            await annotation.Callback(new(args, resource, Ct));
        return [.. args.Cast<string>()];
    }

    private static async Task<Dictionary<string, object>> EnvironmentAsync(IResource resource)
    {
        var variables = new Dictionary<string, object>();
        foreach (var annotation in resource.Annotations.OfType<EnvironmentCallbackAnnotation>())
        {
            await annotation.Callback(
                new(
                    new DistributedApplicationExecutionContext(DistributedApplicationOperation.Run),
                    resource,
                    variables,
                    Ct
                )
            );
        }
        return variables;
    }

    private static async Task<string> RuntimeArgumentsAsync(IResource resource)
    {
        var args = new List<object>();
        foreach (var annotation in resource.Annotations.OfType<ContainerRuntimeArgsCallbackAnnotation>())
            await annotation.Callback(new(args, Ct));
        return string.Join(' ', args);
    }

    [GeneratedRegex("type=bind,source=([^,]+),target=[^, ]+ ")]
    private static partial Regex Store();
}
