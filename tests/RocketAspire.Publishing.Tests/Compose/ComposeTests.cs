using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using RocketAspire.Clusters.Engines;
using RocketAspire.Clusters.Lint;
using RocketAspire.Hosting;

namespace RocketAspire.Publishing.Tests.Compose;

public sealed partial class ComposeTests : FolderCase
{
    [Theory]
    [InlineData("2m-2s-sync")]
    [InlineData("controller")]
    [InlineData("dledger")]
    [InlineData("single")]
    public void What_a_service_names_is_there_and_only_this_machine_reaches_its_ports(string topology)
    {
        var file = Publish("--topology", topology, "--image-tag", "5.5.0");
        Assert.All(file.Services.Values, s =>
            Assert.Matches("^docker[.]io/(apache/rocketmq:5\\.5\\.\\d+|apacherocketmq/rocketmq-dashboard:2\\.1\\.\\d+)$", s.Image)
        );
        Assert.Empty(file.Services.Values.SelectMany(s => s.DependsOn.Keys).Except(file.Services.Keys));
        var mounts = file.Services.Values.SelectMany(s => s.Volumes).Select(v => v.Split(':')).ToList();
        foreach (var mount in mounts.Where(m => m[0].StartsWith('.')))
        {
            Assert.True(File.Exists(Folder["out/" + mount[0]]), mount[0]);
            Assert.Equal(("ro,z", Path.GetFileName(mount[0])), (mount[2], Path.GetFileName(mount[1])));
        }
        Assert.Equal(file.Volumes.Keys, mounts.Where(m => !m[0].StartsWith('.')).Select(m => m[0]).Distinct());
        Assert.Empty(Published.Files(Folder["out/conf"]).Select(f => "./conf/" + f.Path).Except(mounts.Select(m => m[0])));
        var ports = file.Services.Values.SelectMany(s => s.Ports).ToList();
        Assert.Equal(ports.Distinct(), ports);
        Assert.NotEmpty(ports);
        Assert.All(ports, port => Assert.StartsWith("127.0.0.1:", port, StringComparison.Ordinal));
        Assert.All(file.Services.Where(s => s.Key != "prepare"), s =>
        {
            Assert.Equal("CMD", s.Value.Healthcheck!.Test[0]);
            Assert.Equal("unless-stopped", s.Value.Restart);
            Assert.Matches("^\\d+[mg]$", s.Value.MemLimit);
            Assert.InRange(s.Value.Cpus, 1, 2);
        });
    }

    [Fact]
    public void A_brokers_port_is_the_same_inside_and_outside_and_its_checks_port()
    {
        var file = Publish("--port-offset", "100");
        foreach (var name in new[] { "broker-a", "broker-a-s", "broker-b", "broker-b-s" })
        {
            var service = file.Services[name];
            var port = Published.Conf(Folder[$"out/conf/{name}/{name}.properties"]).Get("listenPort")!;
            var vip = (int.Parse(port, CultureInfo.InvariantCulture) - 2).ToString(CultureInfo.InvariantCulture);
            Assert.Equal([$"127.0.0.1:{port}:{port}", $"127.0.0.1:{vip}:{vip}"], service.Ports);
            Assert.Equal(["CMD", "bash", "/etc/rocketmq/health.sh", "remoting", port, "broker"], service.Healthcheck!.Test);
            Assert.Contains($"{name}:/home/rocketmq/store", service.Volumes);
            Assert.StartsWith("-Xms1g -Xmx2g ", service.Environment["JAVA_OPT_EXT"], StringComparison.Ordinal);
        }
        Assert.Equal("namesrv-1:9976;namesrv-2:9977", Published.Conf(Folder["out/conf/broker-a/broker-a.properties"]).Get("namesrvAddr"));
        Assert.Equal(["127.0.0.1:8181:8181"], file.Services["proxy"].Ports);
        using var proxy = JsonDocument.Parse(File.ReadAllText(Folder["out/conf/rmq-proxy.json"]));
        Assert.Equal(8181, proxy.RootElement.GetProperty("grpcServerPort").GetInt32());
        Assert.Equal("rocketmq-cluster", proxy.RootElement.GetProperty("rocketMQClusterName").GetString());
        Assert.Equal(["127.0.0.1:8182:8082"], file.Services["dashboard"].Ports);
        Assert.Equal("namesrv-1:9976;namesrv-2:9977", file.Services["dashboard"].Environment["ROCKETMQ_CONFIG_NAMESRVADDRS_0"]);
    }

    [Fact]
    public void A_host_opens_all_ports_but_that_of_the_dashboard()
    {
        var file = Publish("--topology", "single", "--host", "10.1.2.3");
        Assert.Equal(
            ["9876:9876", "10911:10911", "10909:10909", "8081:8081", "127.0.0.1:8082:8082"],
            file.Services.Values.SelectMany(s => s.Ports));
    }

    [Fact]
    public void The_advertised_address_is_written_when_it_is_given_and_found_at_start_when_not()
    {
        Publish();
        Assert.Null(Published.Conf(Folder["out/conf/broker-a/broker-a.properties"]).Get("brokerIP1"));
        Assert.Contains("--host", File.ReadAllText(Folder["out/docker-compose.yml"]), StringComparison.Ordinal);
        Directory.Delete(Folder["out"], recursive: true);
        Publish("--host", "10.1.2.3");
        Assert.Equal("10.1.2.3", Published.Conf(Folder["out/conf/broker-b-s/broker-b-s.properties"]).Get("brokerIP1"));
        Assert.Null(Published.Conf(Folder["out/conf/broker-b-s/broker-b-s.properties"]).Get("brokerIP2"));
        Assert.Contains("10.1.2.3:9876;10.1.2.3:9877", File.ReadAllText(Folder["out/docker-compose.yml"]), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("2m-2s-sync")]
    [InlineData("controller")]
    [InlineData("dledger")]
    public void Settings_are_clean(string topology)
    {
        Publish("--topology", topology, "--image-tag", "5.5.0");
        Assert.Equal(0, LintCommand.Run(["--lint", Folder["out/conf"]], p => p, new StringWriter(), new StringWriter()));
    }

    [Theory]
    [InlineData("-Xms2g -Xmx2g", "-Xms2g -Xmx2g -XX:MaxDirectMemorySize=1g -Xmn1024m", "3072m")]
    [InlineData("-Xmx1g", "-Xms256m -Xmx1g -XX:MaxDirectMemorySize=1g -Xmn128m", "1920m")]
    [InlineData("-Xms4g -Xmn1g -XX:MaxDirectMemorySize=1g", "-Xmx4096m -Xms4g -Xmn1g -XX:MaxDirectMemorySize=1g", "6400m")]
    public void The_limit_follows_from_the_heap_which_replaces_that_of_the_image(string heap, string options, string limit)
    {
        var broker = Publish("--heap", heap).Services["broker-a"];
        Assert.Equal((options, options, limit), (broker.Environment["HEAP_OPTS"], broker.Environment["JAVA_OPT_EXT"], broker.MemLimit));
    }

    [Fact]
    public void Two_clusters_get_different_ports()
    {
        Published.To(Folder["out"], ["--publish", "compose"], static cluster => cluster.ApplicationBuilder.AddRocketMQ("other"));
        Assert.Empty(Ports("rocketmq").Intersect(Ports("other")));

        IEnumerable<string> Ports(string cluster) =>
            ComposeFile.Read(File.ReadAllText(Folder[$"out/{cluster}/docker-compose.yml"])).Services.Values.SelectMany(s => s.Ports);
    }

    [Fact]
    public void Publishing_twice_gives_the_same_bytes()
    {
        Published.To(Folder["one/out"], ["--publish", "compose"]);
        Published.To(Folder["two/out"], ["--publish", "compose"]);
        Assert.Equal(Published.Files(Folder["one/out"]), Published.Files(Folder["two/out"]));
    }

    [Fact]
    public void Words_that_older_readers_take_for_something_else_are_quoted()
    {
        Publish();
        var text = File.ReadAllText(Folder["out/docker-compose.yml"]);
        Assert.Contains("restart: \"no\"", text, StringComparison.Ordinal);
        Assert.Empty(BareDigits().Matches(text).Select(m => m.Value));
        Assert.Contains($"image: docker.io/{RocketMQImages.Image}:{RocketMQImages.ImageTag}", text, StringComparison.Ordinal);
    }

    private ComposeFile Publish(params string[] args)
    {
        Published.To(Folder["out"], ["--publish", "compose", .. args]);
        return ComposeFile.Read(File.ReadAllText(Folder["out/docker-compose.yml"]));
    }

    [GeneratedRegex("^ *- [0-9:]+$", RegexOptions.Multiline)]
    private static partial Regex BareDigits();
}
