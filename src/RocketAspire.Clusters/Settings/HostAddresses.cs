using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using RocketAspire.Hosting;
using RocketAspire.Protocol.Input;

namespace RocketAspire.Clusters.Settings;

internal static class HostAddresses
{
    public const string Allowed = "IPv4 addresses separated by commas";

    /// <summary>Reads a list of addresses and names. A publish refuses the names unless its cluster was adopted with some.</summary>
    public static ImmutableArray<string> Parse(GivenSetting given)
    {
        var hosts = AddressText.Clean(given.Value).Split([',', ';'], StringSplitOptions.TrimEntries);
        if (hosts.GroupBy(h => h, StringComparer.Ordinal).FirstOrDefault(g => g.Count() > 1)?.Key is { } twice)
            throw new RocketMQSettingException($"{given.Shown}: {(twice.Length > 0 ? twice : "an empty one")} is given twice");
        return hosts.All(IsAddressOrName) ? [.. hosts] : throw OptionTypes.Refusal(given, Allowed);
    }

    /// <summary>Reads pairs of the form <c>broker-a=10.0.0.1</c>. The last one for a node wins.</summary>
    public static ImmutableDictionary<string, string> ParseAssignments(GivenSetting given) =>
        given.Value.Split(',').Aggregate(ImmutableDictionary<string, string>.Empty, (all, pair) =>
            pair.Split('=', StringSplitOptions.TrimEntries) is [{ Length: > 0 } node, var host] && IsAddressOrName(host)
                ? all.SetItem(node, host)
                : throw OptionTypes.Refusal(given, "pairs such as broker-a=10.0.0.1, separated by commas"));

    /// <summary>Reads pairs of the form <c>10.0.0.1=10.0.0.5</c>. Only a former host may be a name.</summary>
    public static ImmutableDictionary<string, string> ParseReplacements(GivenSetting given)
    {
        var pairs = AddressText.Clean(given.Value).Split(',')
            .Select(static pair => pair.Split('=', StringSplitOptions.TrimEntries)).ToList();
        var areAddresses = pairs.TrueForAll(static pair => pair.Length == 2 && IsAddressOrName(pair[0]) && IsAddress(pair[1]));
        var areDistinct = pairs.DistinctBy(static pair => pair[0]).Count() == pairs.Count;
        if (areAddresses && areDistinct) return pairs.ToImmutableDictionary(static pair => pair[0], static pair => pair[1]);
        throw OptionTypes.Refusal(given, "one pair such as 10.0.0.1=10.0.0.5 for each host, separated by commas");
    }

    /// <summary>A name becomes a folder and a word for ssh. Its last part begins with a letter, unlike a mistyped address.</summary>
    public static bool IsAddressOrName(string host) =>
        IsAddress(host)
        || (host.Split('.') is [.., [var letter, ..]] parts && char.IsAsciiLetter(letter) && parts.All(static part =>
            part is [not '-', ..] && part.All(static c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_')));

    public static bool IsAddress(string host) =>
        IPAddress.TryParse(host, out var ip)
        && ip.AddressFamily == AddressFamily.InterNetwork
        && ip.ToString() == host
        && !ip.Equals(IPAddress.Any);
}
