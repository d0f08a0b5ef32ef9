using System.Net;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.NameServer.Tests;

public sealed class ConfigTests : TemporaryFolderCase
{
    [Fact]
    public async Task KV_configuration_survives_a_restart()
    {
        var options = new NameServerOptions { KvConfigPath = Folder["namesrv/kvConfig.json"] };
        await using (var first = await Cluster.StartAsync(options))
        {
            Assert.Equal(0, (await first.PutAsync("n", "k", "v\"\u0001é")).Code);
            Assert.Equal(0, (await first.PutAsync("n", "gone", "x")).Code);
            Assert.Equal(0, (await first.AskAsync(RequestCode.DeleteKvConfig, new() { { "namespace", "n" }, { "key", "gone" } })).Code);
        }

        await using var second = await Cluster.StartAsync(options);
        var found = await second.AskAsync(RequestCode.GetKvConfig, new() { { "namespace", "n" }, { "key", "k" } });
        var gone = await second.AskAsync(RequestCode.GetKvConfig, new() { { "namespace", "n" }, { "key", "gone" } });
        var list = await second.AskAsync(RequestCode.GetKvlistByNamespace, new() { { "namespace", "n" } });
        var none = await second.AskAsync(RequestCode.GetKvlistByNamespace, new() { { "namespace", "m" } });

        Assert.Equal("v\"\u0001é", found.ExtFields["value"]);
        Assert.Equal((ResponseCode.QueryNotFound, "No config item, Namespace: n Key: gone"), (gone.Code, gone.Remark));
        Assert.Equal(["k"], KvTable.Decode(list.Body.Span).Table.Keys);
        Assert.Equal(ResponseCode.QueryNotFound, none.Code);
        Assert.Equal("""{"configTable":{"n":{"k":"v\"\u0001é"}}}""", File.ReadAllText(options.KvConfigPath));
    }

    [Fact]
    public async Task A_KV_file_that_cannot_be_read_stops_the_start_with_its_name()
    {
        File.WriteAllText(Folder["kv.json"], "{\"configTable\":");

        var e = await Assert.ThrowsAsync<InvalidDataException>(() => Cluster.StartAsync(new() { KvConfigPath = Folder["kv.json"] }));

        Assert.StartsWith($"the KV configuration {Folder["kv.json"]} can't be read: ", e.Message);
    }

    [Fact]
    public async Task A_change_that_cannot_be_written_is_refused_and_does_not_count()
    {
        Directory.CreateDirectory(Folder["kv.json"]);
        await using var cluster = await Cluster.StartAsync(new() { KvConfigPath = Folder["kv.json"] });

        var put = await cluster.PutAsync("n", "k", "v");
        var get = await cluster.AskAsync(RequestCode.GetKvConfig, new() { { "namespace", "n" }, { "key", "k" } });

        Assert.Equal(ResponseCode.SystemError, put.Code);
        Assert.Equal(ResponseCode.QueryNotFound, get.Code);
    }

    [Fact]
    public async Task Settings_are_told_and_changed_and_kept()
    {
        await using var cluster = await Cluster.StartAsync(new() { ConfigStorePath = Folder["namesrv.properties"] });

        var before = Encoding.UTF8.GetString((await cluster.AskAsync(RequestCode.GetNamesrvConfig)).Body.Span);
        var changed = await cluster.AskAsync(
            RequestCode.UpdateNamesrvConfig,
            body: "# a comment\nenableAllTopicList = false\n"u8.ToArray()
        );
        var after = Encoding.UTF8.GetString((await cluster.AskAsync(RequestCode.GetNamesrvConfig)).Body.Span);
        var list = await cluster.AskAsync(RequestCode.GetAllTopicListFromNameserver);

        Assert.Contains("enableAllTopicList=true\n", before);
        Assert.Contains("serverWorkerThreads=8\n", before);
        Assert.Equal(0, changed.Code);
        Assert.Contains("enableAllTopicList=false\n", after);
        Assert.Equal((ResponseCode.SystemError, "disable"), (list.Code, list.Remark));
        Assert.Contains("enableAllTopicList=false\n", File.ReadAllText(Folder["namesrv.properties"]));
    }

    [Fact]
    public async Task A_changed_switch_is_written_into_the_file_and_leaves_its_other_lines()
    {
        File.WriteAllText(Folder["namesrv.conf"], "# our name server\nlistenPort=9876\nenableTopicList = true\n");
        await using var cluster = await Cluster.StartAsync(new() { ConfigStorePath = Folder["namesrv.conf"] });

        Assert.Equal(0, (await cluster.AskAsync(RequestCode.UpdateNamesrvConfig, body: "enableTopicList=false\n"u8.ToArray())).Code);

        Assert.Equal("# our name server\nlistenPort=9876\nenableTopicList=false\n", File.ReadAllText(Folder["namesrv.conf"]));
    }

    [Theory]
    [InlineData("kvConfigPath=/elsewhere", ResponseCode.NoPermission, "Can not update config in black list.")]
    [InlineData("orderMessageEnable=maybe", ResponseCode.SystemError, "orderMessageEnable = maybe: neither true nor false")]
    [InlineData("orderMessageEnable=true\nnope=1", ResponseCode.SystemError, "nope: no setting of this name server")]
    public async Task Wrong_settings_are_refused_as_a_whole(string body, int code, string remark)
    {
        await using var cluster = await Cluster.StartAsync();

        var answer = await cluster.AskAsync(RequestCode.UpdateNamesrvConfig, body: Encoding.UTF8.GetBytes(body));

        Assert.Equal((code, remark), (answer.Code, answer.Remark));
        Assert.Contains(
            "orderMessageEnable=false\n",
            Encoding.UTF8.GetString((await cluster.AskAsync(RequestCode.GetNamesrvConfig)).Body.Span)
        );
    }

    [Fact]
    public void Options_are_read_from_properties_and_wrong_ones_named()
    {
        var problems = new List<string>();

        var options = NameServerOptions.Read(
            [
                new("listenPort", "19876"),
                new("bindAddress", "127.0.0.1"),
                new("kvConfigPath", "/kv"),
                new("configStorePath", "/c"),
                new("rocketmqHome", "/h"),
                new("scanNotActiveBrokerInterval", "700"),
                new("orderMessageEnable", "true"),
                new("enableTopicList", "no"),
                new("whatever", "1"),
            ],
            problems
        );

        Assert.Equal([new IPEndPoint(IPAddress.Loopback, 19876)], options.Listen);
        Assert.Equal(
            ("/kv", "/c", true, true),
            (options.KvConfigPath, options.ConfigStorePath, options.Settings.OrderMessageEnable, options.Settings.EnableTopicList)
        );
        Assert.Equal(TimeSpan.FromMilliseconds(700), options.ScanInterval);
        Assert.Equal(["enableTopicList = no: neither true nor false", "whatever: no setting of this name server"], problems);
    }

    [Theory]
    [InlineData("listenPort", "70000", "listenPort = 70000: not a port (0 to 65535)")]
    [InlineData("listenPort", "x", "listenPort = x: not a port (0 to 65535)")]
    [InlineData("bindAddress", "localhost:1", "bindAddress = localhost:1: not an IP address")]
    [InlineData("scanNotActiveBrokerInterval", "0", "scanNotActiveBrokerInterval = 0: not a number of milliseconds (1 to 2147483647)")]
    public void A_wrong_option_keeps_its_default(string key, string value, string problem)
    {
        var problems = new List<string>();

        var options = NameServerOptions.Read([new(key, value)], problems);

        Assert.Equal([problem], problems);
        Assert.Equal([new IPEndPoint(IPAddress.Any, 9876)], options.Listen);
    }

    [Fact]
    public async Task A_changed_smallest_id_is_told_to_the_rest_of_the_group()
    {
        var told = new TaskCompletionSource<RemotingCommand>();
        var notified = Processor.Of(RequestCode.NotifyMinBrokerIdChange, request =>
        {
            told.TrySetResult(request);
            return null;
        });
        var dispatcher = new RequestDispatcher([notified], NullLogger.Instance);
        await using var slave = await RemotingServer.StartAsync(
            [new IPEndPoint(IPAddress.Loopback, 0)],
            dispatcher,
            new(),
            NullLoggerFactory.Instance,
            CancellationToken.None
        );
        await using var cluster = await Cluster.StartAsync(new() { Settings = new() { NotifyMinBrokerIdChanged = true } });
        var address = slave.BoundEndpoints[0].ToString();
        var master = new EmbeddedBroker(cluster.NewClient(), "broker-a", 0, "127.0.0.1:10911") { EnableActingMaster = true };
        await cluster.RegisterAsync(master);
        await cluster.RegisterAsync(new(cluster.NewClient(), "broker-a", 1, address) { EnableActingMaster = true });

        await master.Client.DisposeAsync();
        var notice = await told.Task.WaitAsync(Eventually.Limit, Ct);

        Assert.Equal("minBrokerId=1,minBrokerAddr=" + address + ",offlineBrokerAddr=127.0.0.1:10911", notice.ExtFields.ToString());
    }
}
