using System.Globalization;
using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Operations;

/// <summary>Whether producers may write to a broker group.</summary>
internal static class BrokerOps
{
    /// <summary>Takes a broker group out of producers' routes, or back in.</summary>
    public static async Task<PlannedChange> SetWritableAsync(OperationContext call, string brokerName, bool mayWrite)
    {
        var master = (await Lookup.AllMastersAsync(call, [brokerName]).ConfigureAwait(false))[0];
        if (mayWrite)
        {
            if (DrainMark.IsOn(await MasterTables.TopicsAsync(call, master.Address).ConfigureAwait(false)))
                throw new OperationException(Refusals.Drained, brokerName);
            var settings = await call.Admin.Brokers.GetConfigAsync(master.Address, call.Token).ConfigureAwait(false);
            if (int.TryParse(settings.GetValueOrDefault("brokerPermission"), CultureInfo.InvariantCulture, out var bits)
                && (bits & PermName.Write) == 0)
            {
                throw new OperationException(Refusals.ReadOnlyBroker, brokerName);
            }
        }

        return new(async () =>
        {
            await call.Admin.Brokers.SetWritableAsync(brokerName, mayWrite, call.Token).ConfigureAwait(false);
            await ReadBack.CheckEachAsync(call, $"writes to {brokerName} were not changed on all name servers", call.Connection.NameServers,
                async nameServer => await IsWritableAsync(call, master, nameServer).ConfigureAwait(false) == !mayWrite
                    ? new(Refusals.NotInForce, nameServer, "writable", $"{!mayWrite}")
                    : null).ConfigureAwait(false);
        });
    }

    /// <summary>Reads the permission from the route of a topic that each broker has. Null: the route doesn't name the broker.</summary>
    /// <param name="nameServer">Null: all of them together.</param>
    public static async Task<bool?> IsWritableAsync(OperationContext call, BrokerEndpoint broker, string? nameServer = null)
    {
        var route = await (nameServer is null
            ? call.Admin.GetRouteAsync(TopicNames.SelfTest, call.Token)
            : call.Admin.GetRouteAsync(nameServer, TopicNames.SelfTest, call.Token)).ConfigureAwait(false);
        return route?.QueueDatas.FirstOrDefault(one => one.BrokerName == broker.BrokerName) is { } queues
            ? (queues.Perm & PermName.Write) != 0
            : null;
    }
}
