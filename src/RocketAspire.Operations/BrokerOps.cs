using System.Globalization;
using RocketAspire.Client;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Operations;

internal static class BrokerOps
{
    /// <summary>Takes a broker group out of producers' routes, or back in.</summary>
    public static async Task<PlannedChange> SetWritableAsync(OperationContext call, string brokerName, bool mayWrite)
    {
        var masters = await Lookup.AllMastersAsync(call, [brokerName]).ConfigureAwait(false);
        var master = masters[0];
        if (mayWrite) await RefuseClosedAsync(call, brokerName, master).ConfigureAwait(false);

        return new(async () =>
        {
            await call.Admin.Brokers.SetWritableAsync(brokerName, mayWrite, call.Token).ConfigureAwait(false);
            var failure = $"writes to {brokerName} were not changed on all name servers";
            await ReadBack.CheckEachAsync(
                call, failure, call.Connection.NameServers,
                nameServer => CheckRouteAsync(call, master, nameServer, mayWrite)).ConfigureAwait(false);
        });
    }

    /// <summary>Reads the permission from the route of a topic that each broker has. Null: the route doesn't name the broker.</summary>
    /// <param name="nameServer">Null: all of them together.</param>
    public static async Task<bool?> IsWritableAsync(OperationContext call, BrokerEndpoint broker, string? nameServer = null)
    {
        var request = nameServer is null
            ? call.Admin.GetRouteAsync(TopicNames.SelfTest, call.Token)
            : call.Admin.GetRouteAsync(nameServer, TopicNames.SelfTest, call.Token);
        var route = await request.ConfigureAwait(false);
        var queues = route?.QueueDatas.FirstOrDefault(one => one.BrokerName == broker.BrokerName);
        if (queues is null) return null;
        return AllowsWrites(queues.Perm);
    }

    private static async Task RefuseClosedAsync(OperationContext call, string brokerName, BrokerEndpoint master)
    {
        var topics = await MasterTables.TopicsAsync(call, master.Address).ConfigureAwait(false);
        if (DrainMark.IsOn(topics)) throw new OperationException(Refusals.Drained, brokerName);

        var settings = await call.Admin.Brokers.GetConfigAsync(master.Address, call.Token).ConfigureAwait(false);
        var setting = settings.GetValueOrDefault("brokerPermission");
        var isKnown = int.TryParse(setting, CultureInfo.InvariantCulture, out var permission);
        if (isKnown && !AllowsWrites(permission)) throw new OperationException(Refusals.ReadOnlyBroker, brokerName);
    }

    /// <returns>Null: the name server shows the wanted permission, or its route doesn't name the broker.</returns>
    private static async Task<OperationException?> CheckRouteAsync(
        OperationContext call, BrokerEndpoint master, string nameServer, bool mayWrite)
    {
        var shown = await IsWritableAsync(call, master, nameServer).ConfigureAwait(false);
        if (shown is null) return null;
        if (shown.Value == mayWrite) return null;
        return new OperationException(Refusals.NotInForce, nameServer, "writable", $"{shown.Value}");
    }

    private static bool AllowsWrites(int permission) => (permission & PermName.Write) != 0;
}
