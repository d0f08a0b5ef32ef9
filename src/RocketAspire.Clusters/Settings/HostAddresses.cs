using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using RocketAspire.Protocol.Input;

namespace RocketAspire.Hosting.Settings;

/// <summary>The machines that a cluster is published for.</summary>
internal static class HostAddresses
{
    /// <summary>Reads a list of addresses. It refuses names, because brokers and clients would have to resolve them alike.</summary>
    /// <exception cref="RocketMQSettingException">It is no such list.</exception>
    public static ImmutableArray<string> Parse(GivenSetting given)
    {
        var hosts = AddressText.Clean(given.Value).Split([',', ';'], StringSplitOptions.TrimEntries);
        if (hosts.GroupBy(h => h, StringComparer.Ordinal).FirstOrDefault(g => g.Count() > 1)?.Key is { } twice)
            throw new RocketMQSettingException($"{given.Shown}: {(twice.Length > 0 ? twice : "an empty one")} is given twice");
        return hosts.All(IsAddress) ? [.. hosts] : throw OptionTypes.Refusal(given, "IPv4 addresses separated by commas");
    }

    /// <summary>Reads pairs of the form <c>broker-a=10.0.0.1</c>. The last one for a node wins.</summary>
    /// <exception cref="RocketMQSettingException">It is no such list.</exception>
    public static ImmutableDictionary<string, string> ParseAssignments(GivenSetting given) =>
        given.Value.Split(',').Aggregate(ImmutableDictionary<string, string>.Empty, (all, pair) =>
            pair.Split('=', StringSplitOptions.TrimEntries) is [{ Length: > 0 } node, var host] && IsAddress(host)
                ? all.SetItem(node, host)
                : throw OptionTypes.Refusal(given, "pairs such as broker-a=10.0.0.1, separated by commas"));

    public static bool IsAddress(string host) =>
        IPAddress.TryParse(host, out var ip)
        && ip.AddressFamily == AddressFamily.InterNetwork
        && ip.ToString() == host
        && !ip.Equals(IPAddress.Any);
}
