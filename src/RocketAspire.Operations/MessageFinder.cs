using System.Runtime.ExceptionServices;
using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Operations;

internal static class MessageFinder
{
    /// <summary>Returns the messages with an id, the newest first. A producer's id also finds the copies that its retries stored.</summary>
    /// <param name="topic">A producer's id needs it.</param>
    /// <param name="replicasOf">
    /// Returns the brokers that have the log of the broker at an address, and none for an address outside of the cluster. A broker's id
    /// contains an address; the search asks only these brokers, so that no id makes it connect to another machine.
    /// </param>
    public static async Task<Limited<MessageRecord>> FindAsync(
        OperationContext call, string? topic, string id, Func<string, IEnumerable<string>> replicasOf)
    {
        Exception? failure = null;
        var reader = call.Admin.WithGaps((_, reason) => failure ??= reason);
        // A producer's id may look like a broker's, so the search for producers' ids comes first.
        if (!string.IsNullOrEmpty(topic))
        {
            var copies = await new KeyLookup(call with { Reader = reader }, id, isId: true).FindAsync(topic).ConfigureAwait(false);
            if (copies is ({ Count: > 0 }, _)) return copies;
        }

        var replicas = MessageId.TryParse(id, out var host, out var offset) ? replicasOf(host.ToString()) : [];
        foreach (var address in replicas.OrderByDescending(address => address == $"{host}"))
        {
            try
            {
                var record = await call.Admin.Messages.GetAtAsync(address, offset, call.Token).ConfigureAwait(false);
                if (record?.PhysicalOffset == offset && record.StoreHost.Equals(host)) return new([record], reachedLimit: false);
            }
            catch (Exception e) when (AdminCalls.IsRefusal(e))
            {
                failure ??= e;
            }
        }

        // The broker that didn't answer may have the message.
        if (failure is not null) ExceptionDispatchInfo.Throw(failure);
        return new([], reachedLimit: false);
    }

    /// <summary>Reads a queue from an offset on. When the broker has deleted that message, reading begins with the oldest one.</summary>
    public static async IAsyncEnumerable<MessageRecord> ReadQueueAsync(
        OperationContext call, string broker, (string Topic, int Id) queue, long offset, int batch)
    {
        for (var puller = new MessagePuller(call.Connection, GroupNames.Tools); ;)
        {
            var pulled = await puller.PullAsync(broker, queue.Topic, queue.Id, offset, batch, cancellationToken: call.Token)
                .ConfigureAwait(false);
            foreach (var record in pulled.Messages) yield return record;
            if (pulled.NextBeginOffset <= offset) yield break;
            offset = pulled.NextBeginOffset;
        }
    }
}
