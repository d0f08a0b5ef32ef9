using RocketAspire.Client;

namespace RocketAspire.Containers.Long.Tests.Publishing.Life;

/// <summary>Compares the ledger with the queues and consumer offsets of the masters.</summary>
internal sealed class OffsetChecks(RocketMQAdmin admin, Ledger ledger)
{
    /// <summary>A running group must have received and committed each order. For a stopped group, the others must still be due.</summary>
    public async Task<List<string>> ProblemsAsync(string group, bool isRunning, IReadOnlyList<StoredOrder> orders)
    {
        var brokers = (await admin.GetClusterInfoAsync(Ct)).BrokerAddrTable;
        var problems = new List<string>();
        foreach (var queue in orders.GroupBy(static order => (order.Broker, order.Queue)))
        {
            var (broker, id) = queue.Key;
            var missing = queue.Where(order => !ledger.HasReceived(group, order)).ToList();
            if (brokers.GetValueOrDefault(broker)?.MasterAddress is not { } master)
            {
                Note("are on a broker group that is gone", missing);
                continue;
            }

            var committed = await admin.Groups.GetOffsetAsync(master, Catalogue.Orders, id, group, Ct) ?? 0;
            var end = await admin.GetMaxOffsetAsync(master, Catalogue.Orders, id, Ct);
            Note($"are beyond the queue's end {end}", queue.Where(order => order.Offset >= end));
            Note($"are skipped by the offset {committed}", missing.Where(order => order.Offset < committed));
            var due = queue.Where(order => order.Offset >= committed).ToList();
            Note($"are history, but due again at the offset {committed}", due.Where(order => ledger.IsHistory(group, order)));
            if (!isRunning) continue;
            Note("have not arrived", missing);
            Note($"are not covered by the offset {committed}", due);

            void Note(string what, IEnumerable<StoredOrder> affected)
            {
                if (affected.ToList() is [var first, ..] all)
                    problems.Add($"{group}: {all.Count} orders of {broker}/{id} {what}; the first is {first.Number} at {first.Offset}");
            }
        }

        return problems;
    }
}
