using System.Text.Json;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Long.Tests;

/// <summary>Controllers inside the name servers of a local cluster.</summary>
public sealed class ControllerTests(SharedCluster cluster)
{
    [Fact]
    public async Task Controllers_are_found_and_replace_the_master_of_a_group()
    {
        await using var up = await LocalUp.StartAsync("--topology", "controller", "--port-offset", "auto");
        var controllers = (await up.DoneAsync("controller", "list", "-o", "json")).Json;
        Assert.Equal(["n0", "n1", "n2"], controllers.EnumerateArray().Select(static one => Text(one, "id")));
        Assert.Equal(["follower", "follower", "leader"], controllers.EnumerateArray().Select(static one => Text(one, "role")).Order());
        Assert.Contains("controllerDLegerPeers", (await up.DoneAsync("controller", "config")).Output, StringComparison.Ordinal);

        var replicas = await InSyncAsync(up);
        var master = replicas.Single(static one => one.GetProperty("role").GetString() == "master").GetProperty("id").GetInt32();
        var next = (master % 3) + 1;
        await up.DoneAsync("controller", "elect", "broker-a", $"{next}", "--dry-run");
        (await up.OfAsync("controller", "elect", "broker-a", $"{master}")).Failed(1, $"replica {master} is the master of broker-a already");
        await up.DoneAsync("controller", "elect", "broker-a", $"{next}");
        Assert.Contains(await InSyncAsync(up), one => Text(one, "id", "role") == $"{next} master");
        var epochs = (await up.DoneAsync("broker", "epochs", "broker-a", "-o", "json")).Json;
        Assert.Equal(3, epochs.EnumerateArray().Select(static one => one.GetProperty("id").GetInt32()).Distinct().Count());

        (await up.OfAsync("controller", "elect", "broker-a", "9")).Failed(4, "broker-a has no replica 9; it has 1, 2, 3");
        (await up.OfAsync("controller", "elect", "broker-x", "1")).Failed(4, "broker-x", "rocketmq controller replicas");
        (await up.OfAsync("controller", "forget", "broker-a", $"{next}")).Failed(1, "runs at", "stop it first");
        (await up.OfAsync("controller", "set", "controllerDLegerGroup=x")).Failed(1, "change the file of its name server and restart it");
        (await up.OfAsync("controller", "set", "controllerDLegerGruop=x")).Failed(4, "did you mean controllerDLegerGroup?");
        (await up.OfAsync("controller", "list", "--controllers", up.NameServers)).Failed(1, "this node is no controller");
        (await up.OfAsync("controller", "list", "--controllers", "127.0.0.1:1")).Failed(3, "can't connect to 127.0.0.1:1");
        (await up.OfAsync("controller", "list", "--controllers", "here")).Failed(2, "--controllers", "ip:port;ip:port");
    }

    [Fact]
    public async Task A_cluster_without_controllers_says_so()
    {
        (await ToolRun.OfAsync(cluster.Server, "controller", "replicas")).Failed(4, "name no controller", "--controllers");
        (await ToolRun.OfAsync(cluster.Server, "broker", "epochs", "broker-a")).Failed(1, "enableControllerMode=true");
    }

    /// <summary>Waits until the master has found all replicas in sync.</summary>
    private static async Task<IReadOnlyList<JsonElement>> InSyncAsync(LocalUp up)
    {
        IReadOnlyList<JsonElement> replicas = [];
        await Eventually.TrueAsync("three replicas in sync", async () =>
        {
            replicas = [.. (await up.DoneAsync("controller", "replicas", "-o", "json")).Json.EnumerateArray()];
            return replicas.Count(static one => one.GetProperty("inSync").GetBoolean()) == 3;
        });
        return replicas;
    }

    private static string Text(JsonElement row, params string[] columns) =>
        string.Join(' ', columns.Select(name => row.GetProperty(name).ToString()));
}
