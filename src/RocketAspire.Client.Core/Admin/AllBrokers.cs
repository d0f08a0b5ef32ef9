namespace RocketAspire.Client.Admin;

internal static class AllBrokers
{
    /// <summary>Returns the brokers. When the node refuses, as a proxy does, it returns null and that node's address.</summary>
    public static async Task<(string Address, IReadOnlyList<BrokerData>? Brokers)> AskAsync(
        RocketMQConnection connection, CancellationToken cancellationToken)
    {
        try
        {
            var info = await new ViewReader(connection, AdminScope.OfService).InfoAsync(cancellationToken).ConfigureAwait(false);
            return ("", [.. info.BrokerAddrTable.Values]);
        }
        catch (RocketMQResponseException e)
        {
            return (e.Address, null);
        }
    }
}
