using System.Text.Json.Nodes;
using Aspire.Hosting;
using RocketAspire.Hosting.Nodes;
using RocketAspire.Hosting.Workarounds;
using RocketAspire.Operations;

namespace RocketAspire.Hosting.Faults;

/// <summary>
/// The commands that inject faults into the network, disk, clock and deliveries of an embedded broker. Without arguments,
/// each fault has a strength that is easy to notice.
/// </summary>
/// <param name="others">The other nodes of its group by their names as peers.</param>
internal sealed class BrokerFaultCommands(IRocketMQNode node, IReadOnlyList<(string Node, string Peer)> others)
{
    private const string Group = "group";

    private static readonly TimeSpan MostDelay = TimeSpan.FromMinutes(10);

    private static readonly CommandArgument<FaultDirection> Direction = CommandArguments.Choice(
        "direction",
        "Direction",
        "What is kept back, seen from the node.",
        [
            ("both", "Both", FaultDirection.Both),
            ("in", "What comes to the node", FaultDirection.In),
            ("out", "What the node sends", FaultDirection.Out),
        ]
    );

    private static readonly CommandArgument<TimeSpan> NetworkDelay =
        CommandArguments.Duration("delay", "Later by", TimeSpan.FromMilliseconds(100), MostDelay);

    private static readonly CommandArgument<TimeSpan> FlushDelay =
        CommandArguments.Duration("delay", "Longer by", TimeSpan.FromMilliseconds(200), MostDelay);

    private static readonly CommandArgument<TimeSpan> WrongBy =
        CommandArguments.Duration("by", "Wrong by", TimeSpan.FromHours(1), TimeSpan.FromDays(3650));

    private static readonly CommandArgument<double> Percent = CommandArguments.Percent("Percent", 5);

    private static readonly CommandArgument<double> MessagePercent = CommandArguments.Percent("Percent", 20);

    private delegate Task<string> Fault(NodeFaults faults, InteractionInputCollection arguments, CancellationToken cancellationToken);

    private delegate Task PeerFault(double percent, string peer, CancellationToken cancellationToken);

    private string Name => node.Name;

    public IEnumerable<NodeCommand> All() => [.. Isolation(), .. Transport(), .. Disk(), .. Clock(), .. Messages()];

    private IEnumerable<NodeCommand> Isolation()
    {
        var from = CommandArguments.Choice("from", "From", "The nodes to keep it apart from.", [.. Peers()]);
        yield return Command(
            "isolate",
            "Isolate",
            "Keeps the node apart from other nodes. What is on its way stays there until Heal; clients still reach the node.",
            IsolateAsync,
            from,
            Direction
        );

        async Task<string> IsolateAsync(NodeFaults faults, InteractionInputCollection arguments, CancellationToken cancellationToken)
        {
            var (peers, direction) = (from.Of(arguments), Direction.Of(arguments));
            foreach (var peer in peers.Names) await faults.IsolateAsync(peer, direction, cancellationToken).ConfigureAwait(false);
            return direction switch
            {
                FaultDirection.In => $"Nothing from {peers.Text} reaches {Name} until 'heal'.",
                FaultDirection.Out => $"Nothing from {Name} reaches {peers.Text} until 'heal'.",
                _ => $"Nothing passes between {Name} and {peers.Text} until 'heal'.",
            };
        }
    }

    private IEnumerable<NodeCommand> Transport()
    {
        var to = CommandArguments.Choice(
            "to",
            "To",
            "The nodes that it sends to.",
            [.. Peers().OrderByDescending(static c => c.Key == Group)]
        );
        yield return Command(
            "slow-network",
            "Slow network",
            "What the node sends to other nodes arrives later.",
            DelayAsync,
            NetworkDelay,
            to
        );
        yield return Share("drop-peers", "Drop", "Loses a part of what the node sends to other nodes.", "is lost",
            static faults => faults.DropAsync);
        yield return Share("duplicate-peers", "Duplicate", "Sends a part of what the node sends to other nodes twice.", "arrives twice",
            static faults => faults.DuplicateAsync);
        yield return Command("heal", "Heal", "The network between nodes is as it should be again.", async (faults, _, cancellationToken) =>
        {
            await faults.HealAsync(cancellationToken).ConfigureAwait(false);
            return $"The network of {Name} works again.";
        });

        NodeCommand Share(string name, string display, string description, string effect, Func<NodeFaults, PeerFault> faultOf) =>
            Command(name, display, description, async (faults, arguments, cancellationToken) =>
            {
                var (percent, peers) = (Percent.Of(arguments), to.Of(arguments));
                foreach (var peer in peers.Names) await faultOf(faults)(percent, peer, cancellationToken).ConfigureAwait(false);
                return FormattableString.Invariant($"{percent} % of what {Name} sends to {peers.Text} {effect} until 'heal'.");
            }, Percent, to);

        async Task<string> DelayAsync(NodeFaults faults, InteractionInputCollection arguments, CancellationToken cancellationToken)
        {
            var (by, peers) = (NetworkDelay.Of(arguments), to.Of(arguments));
            foreach (var peer in peers.Names) await faults.DelayAsync(by, peer, cancellationToken).ConfigureAwait(false);
            return $"What {Name} sends to {peers.Text} arrives {Durations.Format(by)} later until 'heal'.";
        }
    }

    private IEnumerable<NodeCommand> Disk()
    {
        yield return Command("slow-disk", "Slow disk", "Each flush to disk takes longer.", async (faults, arguments, cancellationToken) =>
        {
            var by = FlushDelay.Of(arguments);
            await faults.SlowDiskAsync(by, cancellationToken).ConfigureAwait(false);
            return $"Each flush of {Name} takes {Durations.Format(by)} longer until 'heal-disk'.";
        }, FlushDelay);
        yield return Command("full-disk", "Full disk", "Nothing more can be written.", async (faults, _, cancellationToken) =>
        {
            await faults.FullDiskAsync(true, cancellationToken).ConfigureAwait(false);
            return $"The disk of {Name} is full until 'heal-disk'.";
        }) with
        {
            Confirmation = $"Fill the disk of {Name}?",
        };
        const string UntilRestart = "after the first the broker stores nothing until it is started again.";
        yield return Command("fail-disk", "Failing disk", $"Each flush fails; {UntilRestart}", async (faults, _, cancellationToken) =>
        {
            await faults.FailFlushAsync(true, cancellationToken).ConfigureAwait(false);
            return $"Each flush of {Name} fails until 'heal-disk'; {UntilRestart}";
        }) with
        {
            Confirmation = $"Break the disk of {Name}?",
        };
        yield return Command("heal-disk", "Heal disk", "The disk is as it should be again.", async (faults, _, cancellationToken) =>
        {
            await faults.HealDiskAsync(cancellationToken).ConfigureAwait(false);
            return $"The disk of {Name} works again.";
        });
    }

    private IEnumerable<NodeCommand> Clock()
    {
        yield return Shift("clock-ahead", "Clock ahead", "ahead", 1);
        yield return Shift("clock-behind", "Clock behind", "behind", -1);
        yield return Command(
            "clock-right",
            "Clock right",
            "The node's time of day is the machine's again.",
            async (faults, _, cancellationToken) =>
            {
                await faults.ShiftClockAsync(TimeSpan.Zero, cancellationToken).ConfigureAwait(false);
                return $"The clock of {Name} is right again.";
            }
        );

        NodeCommand Shift(string name, string display, string where, int sign) =>
            Command(name, display, $"The node's time of day is {where}.", async (faults, arguments, cancellationToken) =>
            {
                var by = WrongBy.Of(arguments);
                await faults.ShiftClockAsync(sign * by, cancellationToken).ConfigureAwait(false);
                return $"The clock of {Name} is {Durations.Format(by)} {where} until 'clock-right'.";
            }, WrongBy);
    }

    private IEnumerable<NodeCommand> Messages()
    {
        const string Again = "Consumers get a part of the messages again, as after a lost offset commit.";
        yield return Command("duplicate-messages", "Duplicate messages", Again, async (faults, arguments, cancellationToken) =>
        {
            var percent = MessagePercent.Of(arguments);
            await faults.DuplicateMessagesAsync(percent, cancellationToken).ConfigureAwait(false);
            return FormattableString.Invariant($"{percent} % of the messages that {Name} delivers come again until 'heal-messages'.");
        }, MessagePercent);
        const string Later = "Consumers get a part of the messages after later ones. An ordered queue keeps its order.";
        yield return Command("reorder-messages", "Reorder messages", Later, async (faults, arguments, cancellationToken) =>
        {
            var percent = MessagePercent.Of(arguments);
            await faults.ReorderMessagesAsync(percent, cancellationToken).ConfigureAwait(false);
            return FormattableString.Invariant($"{percent} % of the messages that {Name} delivers come late until 'heal-messages'.");
        }, MessagePercent);
        yield return Command("heal-messages", "Heal messages", "Ends duplicates and reordering.", async (faults, _, cancellationToken) =>
        {
            await faults.DuplicateMessagesAsync(0, cancellationToken).ConfigureAwait(false);
            await faults.ReorderMessagesAsync(0, cancellationToken).ConfigureAwait(false);
            return $"{Name} neither repeats nor reorders messages.";
        });
    }

    private NodeCommand Command(string name, string display, string description, Fault fault, params ICommandArgument[] arguments)
    {
        var reason = node.Faults is null
            ? "Not possible here: neither the data folder nor the temporary folder can hold its Unix socket. "
            : "";
        return new NodeCommand(
            name,
            display,
            reason + description,
            context => RunAsync(fault, context.Arguments, context.CancellationToken),
            shown => node.Faults is not null && shown.IsRunning && !node.State.IsPaused
        )
        {
            Arguments = arguments,
        };
    }

    private async Task<CommandOutcome> RunAsync(Fault fault, InteractionInputCollection arguments, CancellationToken cancellationToken)
    {
        var faults = node.Faults ?? throw new InvalidOperationException($"{Name} has no fault control");
        var done = await fault(faults, arguments, cancellationToken).ConfigureAwait(false);
        var answer = await faults.SendAsync("""{"status":true}""", cancellationToken).ConfigureAwait(false);
        var status = JsonNode.Parse(answer)!.AsObject();
        return new CommandOutcome(done, KeyValuePair.Create("inForce", (JsonNode?)InForce(status)));
    }

    /// <summary>The broker's faults. Peers have their resource names here, not their ids in the group.</summary>
    private JsonObject InForce(JsonObject status)
    {
        var names = Peers().Where(static c => c.Value.Names.Length == 1).ToDictionary(static c => c.Value.Names[0], static c => c.Key);
        var peers = new JsonObject();
        foreach (var (peer, faults) in status["peers"]!.AsObject()) peers[names.GetValueOrDefault(peer, peer)] = faults?.DeepClone();
        return new JsonObject
        {
            ["peers"] = peers,
            ["disk"] = status["disk"]?.DeepClone(),
            ["clock"] = status["clock"]?.DeepClone(),
            ["messages"] = status["messages"]?.DeepClone(),
        };
    }

    private IEnumerable<(string Key, string Text, Peers Value)> Peers()
    {
        const string Both = "its group and the name servers";
        yield return ("all", "Its group and the name servers", new(Both, NodeFaults.AllPeers, NodeFaults.NameServers));
        yield return (Group, "Its group", new("its group", NodeFaults.AllPeers));
        yield return (NodeFaults.NameServers, "The name servers", new("the name servers", NodeFaults.NameServers));
        foreach (var (other, peer) in others) yield return (other, other, new(other, peer));
    }
}

/// <param name="Text">Their description in a message.</param>
/// <param name="Names">Their names in fault control.</param>
internal readonly record struct Peers(string Text, params string[] Names);
