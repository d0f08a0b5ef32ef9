using RocketAspire.Protocol.Messages;
using RocketAspire.Testing.Injection;

namespace RocketAspire.Testing.Chaos;

/// <summary>Finds the messages that a group gave up in a run with faults, although it handled them in the run without.</summary>
internal static class DeadLetterCheck
{
    /// <summary>A failover can make the sends of a handler fail in several deliveries.</summary>
    private const int DeliveriesOfFault = 2;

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
        var fresh = Read(server)
            .GroupBy(static letter => (letter.Group, letter.Message.Type))
            .Where(flow => flow.Count() > reference.DeadLetters.Count(known => (known.Group, known.Message.Type) == flow.Key))
            .SelectMany(static flow => flow)
            .Where(one => !reference.DeadLetters.Exists(known => known.Group == one.Group && known.Message.Name == one.Message.Name))
            .Where(letter => !IsCausedByFaults(letter.Group, letter.Message))
            .ToList();
        if (fresh is not [var (group, first), ..]) return;
        var last = first.History.LastOrDefault(static line => line.Contains(": the handler ", StringComparison.Ordinal));
        var count = fresh.Count == 1 ? "1 message is a dead letter" : $"{fresh.Count} messages are dead letters";
        throw new RocketMQChaosException(
            $"{count} only in this run. Group {group} has given up {first}{(last is null ? "" : $", last at {last.Trim()}")}. "
            + "If that is intended, set AllowDeadLetters = true.");

        bool IsCausedByFaults(string group, TrackedMessage message)
        {
            var deliveries = message.Deliveries.GetValueOrDefault(group);
            var known = reference.Messages.Find(one => one.Name == message.Name);
            // The run doesn't see the handlers of other clients, but each fault uses up at most one delivery.
            if (!message.Receivers.GetValueOrDefault(group)) return deliveries <= faults;
            // It also doesn't see a receiver that lets a message expire.
            return faults > 0 && message.OwnFailures.GetValueOrDefault(group) <= (known?.OwnFailures.GetValueOrDefault(group) ?? 0)
                && deliveries <= (known?.Deliveries.GetValueOrDefault(group) ?? 1) + (faults * DeliveriesOfFault);
        }
    }
}
