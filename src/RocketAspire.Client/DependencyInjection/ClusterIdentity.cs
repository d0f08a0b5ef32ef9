namespace RocketAspire.Client.DependencyInjection;

/// <summary>Decides whether two registrations reach the same topics and groups. Connections of different names often do.</summary>
/// <remarks>
/// Two connections count as one cluster when they have a name server address in common. For two host names of one server, only the warning
/// about different subscriptions remains.
/// </remarks>
internal static class ClusterIdentity
{
    public static bool AreSame(RocketMQEndpointOptions first, RocketMQEndpointOptions second) =>
        Overlap(NameServersOf(first), NameServersOf(second))
        && (first.Namespace ?? "", first.NamespaceV2 ?? "") == (second.Namespace ?? "", second.NamespaceV2 ?? "");

    public static bool AreSame(RocketMQClientSettings first, RocketMQClientSettings second) =>
        Overlap(first.ConnectionString, second.ConnectionString)
        && (first.Namespace ?? "", first.NamespaceV2 ?? "") == (second.Namespace ?? "", second.NamespaceV2 ?? "");

    public static bool AreSameGroup(RocketMQEndpointOptions first, RocketMQEndpointOptions second) =>
        first.Group == second.Group && AreSame(first, second);

    public static bool Overlap(string? first, string? second) =>
        first == second || Addresses(first).Intersect(Addresses(second), StringComparer.OrdinalIgnoreCase).Any();

    private static string NameServersOf(RocketMQEndpointOptions options) =>
        options.Client is { } client ? string.Join(';', client.Connection.NameServers) : options.NameServers;

    private static IEnumerable<string> Addresses(string? list)
    {
        try
        {
            return NameServerList.Parse(list ?? "")
                .Select(static address => address.Replace("localhost:", "127.0.0.1:", StringComparison.OrdinalIgnoreCase));
        }
        catch (FormatException)
        {
            // The client reports a wrong list when it is created.
            return [];
        }
    }
}
