using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.TestSupport;
using static RocketAspire.Hosting.Tests.TestModel;

namespace RocketAspire.Hosting.Tests;

/// <summary>The nodes' commands and what fault control needs of their processes; nothing is started.</summary>
public sealed class NodeCommandTests
{
    private static readonly string[] ProcessCommands = ["kill", "pause", "resume"];

    private static readonly string[] ShownCommands =
    [
        "isolate", "slow-network", "drop-peers", "duplicate-peers", "heal",
        "slow-disk", "full-disk", "fail-disk", "heal-disk", "clock-ahead", "clock-behind", "clock-right",
        "duplicate-messages", "reorder-messages", "heal-messages",
    ];

    [Fact]
    public void A_name_server_can_be_killed_and_paused() =>
        Model([], cluster => Assert.Equal(ProcessCommands, Names(Node(cluster, "namesrv-1"))));

    [Fact]
    public void A_broker_shows_one_command_for_each_way_to_harm_it() => Model([], cluster =>
            Assert.Equal([.. ProcessCommands, .. ShownCommands], Names(Node(cluster, "broker-a")))
        );

    [Fact]
    public void Without_arguments_commands_have_their_default_strength() => Model([], cluster =>
            Assert.Equal(
                [
                    "isolate from=all direction=both",
                    "slow-network delay=100ms to=group",
                    "drop-peers percent=5 to=group",
                    "duplicate-peers percent=5 to=group",
                    "slow-disk delay=200ms",
                    "clock-ahead by=1h",
                    "clock-behind by=1h",
                    "duplicate-messages percent=20",
                    "reorder-messages percent=20",
                ],
                Commands(Node(cluster, "broker-a"))
                    .Where(static c => c.Arguments.Count > 0)
                    .Select(static c => $"{c.Name} {string.Join(' ', c.Arguments.Select(static a => $"{a.Name}={a.Value}"))}")
            )
        );

    [Fact]
    public void Peers_can_be_chosen_by_the_names_of_their_resources() => Model([], cluster =>
        {
            cluster.WithDLedger("broker-x", 3);
            var from = Commands(Node(cluster, "broker-x-n1")).Single(static c => c.Name == "isolate").Arguments[0];
            Assert.Equal(["all", "group", "namesrv", "broker-x-n0", "broker-x-n2"], from.Options!.Select(static o => o.Key));
        });

    [Theory]
    [InlineData("isolate", "from", "broker-b", "'broker-b' is not allowed; allowed: all, group, namesrv, broker-a-s")]
    [InlineData("isolate", "direction", "up", "'up' is not allowed; allowed: both, in, out")]
    [InlineData("slow-disk", "delay", "200", "'200' is not allowed; allowed: 1ms to 10m, with the unit ms, s, m, h or d")]
    [InlineData("slow-disk", "delay", "-1s", "'-1s' is not allowed; allowed: 1ms to 10m, with the unit ms, s, m, h or d")]
    [InlineData("slow-network", "delay", "11m", "'11m' is not allowed; allowed: 1ms to 10m, with the unit ms, s, m, h or d")]
    [InlineData("clock-ahead", "by", "9e99d", "'9e99d' is not allowed; allowed: 1ms to 3650d, with the unit ms, s, m, h or d")]
    [InlineData("drop-peers", "percent", "101", "'101' is not allowed; allowed: a number above 0 and up to 100")]
    public async Task A_wrong_argument_is_answered_with_what_is_allowed(string command, string argument, string value, string problem)
    {
        ResourceCommandAnnotation? annotation = null;
        Model([], cluster => annotation = Commands(Node(cluster, "broker-a")).Single(c => c.Name == command));
        using var services = new ServiceCollection().BuildServiceProvider();
        var result = await annotation!.ExecuteCommand(new ExecuteCommandContext
        {
            ResourceName = "broker-a",
            Services = services,
            CancellationToken = TestContext.Current.CancellationToken,
            Logger = NullLogger.Instance,
            Arguments = new([new() { Name = argument, InputType = InputType.Text, Value = value }]),
        });
        Assert.Equal((false, $"{argument}: {problem}"), (result.Success, result.Message));
    }

    [Fact]
    public void What_destroys_asks_first_and_what_heals_does_not() => Model([], cluster =>
        {
            // Where the dashboard asks for arguments, it needs no other question.
            var asks = Commands(Node(cluster, "broker-a")).Where(c => c.ConfirmationMessage is not null).Select(c => c.Name);
            Assert.Equal(["kill", "pause", "full-disk", "fail-disk"], asks);
        });

    [Fact]
    public void Peers_are_called_as_their_group_calls_them() => Model([], cluster =>
    {
        Assert.Equal(["", "0", "1"], ((string[])["namesrv-1", "broker-b", "broker-b-s"]).Select(n => Node(cluster, n).PeerName));
        cluster.WithDLedger("broker-x", 3);
        Assert.Equal("n2", Node(cluster, "broker-x-n2").PeerName);
    });

    [Fact]
    public void Each_broker_is_told_its_socket_and_a_leaders_address_where_it_has_one()
    {
        Assert.SkipWhen(Wine.IsInUse, Wine.NoUnixSockets);
        List<object> masters = [], voters = [];
        // Its path is short enough for a socket, also on macOS.
        using var data = new TemporaryFolder();
        Keep(cluster =>
        {
            masters = Args(Node(cluster, "broker-a"));
            cluster.WithDLedger("broker-x", 3);
            voters = Args(Node(cluster, "broker-x-n1"));
            Assert.DoesNotContain(Args(Node(cluster, "namesrv-1")), a => a.ToString()!.Contains("fault", StringComparison.Ordinal));
        }, data.Path, "--port-offset=0", "--data-path", data.Path);
        Assert.Equal([Control("broker-a")], masters[^1..]);
        Assert.Equal(["--leader-address", "127.0.0.1:14911", Control("broker-x-n1")], voters[^3..]);

        string Control(string node) => "--fault-control=" + Path.Combine(data.Path, node, "store", "fault.sock");
    }

    [Fact]
    public void A_network_fault_for_a_resources_name_is_refused_with_the_names_of_the_peers()
    {
        Assert.SkipWhen(Wine.IsInUse, Wine.NoUnixSockets);
        Model(["--topology", "dledger"], static cluster =>
        {
            var faults = Node(cluster, "broker-a-n0").Faults!;
            var token = TestContext.Current.CancellationToken;
            var refusal = Assert.Throws<ArgumentException>(() => { _ = faults.IsolateAsync("broker-a-n1", cancellationToken: token); });
            Assert.StartsWith("broker-a-n0 has no peer 'broker-a-n1'; allowed: n0, n1, n2, namesrv, *", refusal.Message);
        });
    }

    [Fact]
    public void A_store_too_deep_for_a_socket_gets_a_short_one()
    {
        Assert.SkipWhen(Wine.IsInUse, Wine.NoUnixSockets);
        using var deep = new TemporaryFolder();
        Keep(cluster =>
        {
            var argument = Args(Node(cluster, "broker-a"))[^1].ToString()!;
            Assert.StartsWith("--fault-control=", argument, StringComparison.Ordinal);
            Assert.Equal("broker-a.sock", Path.GetFileName(argument));
            Assert.True(Encoding.UTF8.GetByteCount(argument) < "--fault-control=".Length + 104, argument);
            Assert.NotNull(Node(cluster, "broker-a").Faults);
        }, null, "--data-path", deep[new string('x', 100)]);
    }

    private static IEnumerable<ResourceCommandAnnotation> Commands(IRocketMQNode node) =>
        node.Annotations.OfType<ResourceCommandAnnotation>();

    private static IEnumerable<string> Names(IRocketMQNode node) => Commands(node).Select(static c => c.Name);

    private static List<object> Args(IRocketMQNode node)
    {
        var args = new List<object>();
        foreach (var callback in node.Annotations.OfType<CommandLineArgsCallbackAnnotation>())
            Assert.True(callback.Callback(new CommandLineArgsCallbackContext(args)).IsCompletedSuccessfully);
        return args;
    }
}
