using RocketAspire.Protocol.Messages;
using RocketAspire.Testing.Injection;

namespace RocketAspire.Testing.Chaos;

/// <summary>Finds the messages that a group gave up in a run with faults, although it handled them in the run without.</summary>
internal static class DeadLetterCheck
{
    public static List<(string Group, TrackedMessage Message)> Read(RocketMQTestServer server) =>
    [
        .. (from name in server.View.Groups.Names()
            from letter in server.View.Topics.Read(TopicNames.Dlq(name))
            let message = server.Cluster.Faults.Plan.Ledger.Identify(letter.Record)
            where message is not null
            select (name, message)).Distinct(),
    ];

    /// <param name="faults">How many faults have fired in the run.</param>
    /// <exception cref="RocketMQChaosException">The service has caused a new dead letter.</exception>
    public static void ThrowIfNew(RocketMQTestServer server, ReferenceRun reference, int faults)
    {
        // Messages of an unknown cause may swap their names between runs, so their number decides.
        var fresh = Read(server).Where(letter => !IsCausedByFaults(letter.Group, letter.Message))
            .GroupBy(static letter => (letter.Group, letter.Message.Type))
            .Where(flow => flow.Count() > reference.DeadLetters.Count(known => (known.Group, known.Message.Type) == flow.Key))
            .SelectMany(static flow => flow)
            .Where(one => !reference.DeadLetters.Exists(known => known.Group == one.Group && known.Message.Name == one.Message.Name))
            .ToList();
        if (fresh is not [var (group, first), ..]) return;
        var last = first.History.LastOrDefault(static line => line.Contains(": the handler ", StringComparison.Ordinal));
        var count = fresh.Count == 1 ? "1 message is a dead letter" : $"{fresh.Count} messages are dead letters";
        throw new RocketMQChaosException(
            $"{count} only in this run. Group {group} has given up {first}{(last is null ? "" : $", last at {last.Trim()}")}. "
            + "If that is intended, set AllowDeadLetters = true.");

        // The run doesn't see the handlers of other clients, but each fault uses up at most one delivery.
        bool IsCausedByFaults(string group, TrackedMessage message) => message.Receivers.GetValueOrDefault(group)
            ? message.OwnFailures.GetValueOrDefault(group)
                <= (reference.Messages.Find(known => known.Name == message.Name)?.OwnFailures.GetValueOrDefault(group) ?? 0)
                && faults > 0
            : message.Deliveries.GetValueOrDefault(group) <= faults;
    }
}
