using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Lint;

/// <summary>The forms of hosts, addresses and their lists. No rule resolves a name or opens a connection.</summary>
internal static partial class AddressRules
{
    private const string PeersForm = "write n0-ip:port;n1-ip:port;n2-ip:port";

    private static readonly (string Key, Func<string, IEnumerable<string>> Errors)[] OfBrokers =
    [
        (BrokerConf.BrokerIP1.Name, HostErrors),
        (BrokerConf.BrokerIP2.Name, HostErrors),
        (BrokerConf.BindAddress.Name, HostErrors),
        (BrokerConf.NamesrvAddr.Name, static list => ListErrors(list, "name servers")),
        (BrokerConf.ControllerAddr.Name, static list => ListErrors(list, "controllers")),
        (BrokerConf.HaMasterAddress.Name, AddressErrors),
        (BrokerConf.DLegerPeers.Name, PeerErrors),
    ];

    private static readonly (string Key, Func<string, IEnumerable<string>> Errors)[] OfNameServers =
    [
        (NameServerConf.BindAddress.Name, HostErrors),
        (NameServerConf.ControllerDLegerPeers.Name, PeerErrors),
        ("jRaftServerId", AddressErrors),
        ("jRaftInitConf", JRaftErrors),
        ("jRaftControllerRPCAddr", JRaftErrors),
    ];

    public static IEnumerable<ConfProblem> Check(LintFile file)
    {
        foreach (var (key, errors) in file.HasNameServerKeys ? OfNameServers : OfBrokers)
        {
            var value = file.Get(key);
            if (value.Length == 0) continue;
            if (IsPlaceholder(value))
                yield return file.Problem(ConfSeverity.Warning, key, "has a placeholder; replace it before the node starts");
            else if (value is "0.0.0.0" or "::" && (key == BrokerConf.BrokerIP1.Name || key == BrokerConf.BrokerIP2.Name))
                yield return file.Problem(ConfSeverity.Warning, key, $"other machines can't connect to {value}; write a real address");
            else
                foreach (var error in errors(value)) yield return file.Problem(ConfSeverity.Error, key, error);
        }
    }

    /// <summary>Whether a part of the value is still to be replaced, as in ${HOST}, HOST_IP or 10.x.x.x.</summary>
    public static bool IsPlaceholder(string value) => Placeholder().IsMatch(value);

    /// <summary>Whether two files with this host mean the same one.</summary>
    public static bool NamesMachine(string host) => IsHost(host) && !IsPlaceholder(host) && host is not ("0.0.0.0" or "::");

    public static bool IsLoopback(string host) =>
        host.Equals("localhost", StringComparison.OrdinalIgnoreCase) || (IPAddress.TryParse(host, out var ip) && IPAddress.IsLoopback(ip));

    public static bool IsHost(string host)
    {
        if (host.Contains(':', StringComparison.Ordinal))
            return !host.Contains("]:", StringComparison.Ordinal) && IPAddress.TryParse(host, out _);
        var labels = (host.EndsWith('.') ? host[..^1] : host).Split('.');
        // No name ends in a number, so such a host is meant as an IPv4 address.
        if (labels[^1].All(char.IsAsciiDigit))
            return labels.Length == 4 && labels.All(static label => NumberOf(label) is >= 0 and <= 255);
        return labels.All(static label => label.Length > 0 && label.All(static c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_'));
    }

    private static IEnumerable<string> HostErrors(string host) =>
        IsHost(host) ? [] : [$"'{host}' is no IP address or host name; write one, without a port"];

    private static IEnumerable<string> AddressErrors(string address)
    {
        var colon = address.LastIndexOf(':');
        if (colon < 1 || NumberOf(address[(colon + 1)..]) is < 1 or > 65535) return [$"'{address}' is not ip:port"];
        return IsHost(address[..colon]) ? [] : [$"'{address}' is not ip:port: '{address[..colon]}' is no IP address or host name"];
    }

    private static IEnumerable<string> ListErrors(string list, string nodes) =>
        list.Contains(',', StringComparison.Ordinal) ? [$"{nodes} are separated by semicolons; write {list.Replace(',', ';')}"]
        : Parts(list, ';') is { Length: > 0 } addresses ? addresses.SelectMany(AddressErrors)
        : ["has no address; write ip:port;ip:port"];

    private static IEnumerable<string> JRaftErrors(string list) =>
        list.Contains(';', StringComparison.Ordinal)
            ? [$"jRaft parts its addresses by commas; write {list.Replace(';', ',')}"]
            : Parts(list, ',').SelectMany(AddressErrors);

    private static IEnumerable<string> PeerErrors(string list)
    {
        var peers = PeerList.Read(list).ToList();
        if (peers.Count == 0 || peers.Count != Parts(list, ';').Length || list.Contains(',', StringComparison.Ordinal))
            return [$"can't be read; {PeersForm}"];
        var addresses = peers.ConvertAll(static peer => string.Create(CultureInfo.InvariantCulture, $"{peer.Host}:{peer.Port}"));
        var twice = peers.Select(static peer => peer.Id).Concat(addresses).CountBy(static one => one).Where(static one => one.Value > 1);
        return addresses.SelectMany(AddressErrors)
            .Concat(twice.Select(static one => $"has {one.Key} twice; each node needs its own id and address"));
    }

    [GeneratedRegex(@"[${<]|^[%@]\w+[%@]|^_*[A-Z]+_[A-Z_]+(:|$)|\.[xX*]+(:|$)")]
    private static partial Regex Placeholder();

    private static int NumberOf(string text) => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var n) ? n : -1;

    private static string[] Parts(string list, char separator) =>
        list.Split(separator, StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
}
