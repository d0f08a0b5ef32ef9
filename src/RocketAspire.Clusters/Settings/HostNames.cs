using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace RocketAspire.Clusters.Settings;

/// <summary>Tells which machine a hand-written address means. One machine must have one name, because it gets one folder.</summary>
internal static class HostNames
{
    /// <returns>Null unless the text is an IPv4 address or a name, a colon and a port.</returns>
    public static (string Host, int Port)? Split(string address) =>
        address.Split(':') is [var host, var port] && HostAddresses.IsAddressOrName(host)
        && ushort.TryParse(port, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number > 0
            ? (host, number)
            : null;

    /// <summary>In a node's settings, loopback means the node's own machine.</summary>
    /// <param name="own">The machine of that node.</param>
    public static string Meant(string host, string own) =>
        host.Equals("localhost", StringComparison.OrdinalIgnoreCase)
        || (host == "127.0.0.1" && !own.StartsWith("127.", StringComparison.Ordinal))
            ? own
            : host;

    /// <summary>Returns the known machine that has an address of this host; else the host itself.</summary>
    /// <param name="own">The machine of the node whose settings name the host.</param>
    public static async Task<string> MachineAsync(string host, string own, IReadOnlyList<string> known, CancellationToken token)
    {
        host = Meant(host, own);
        if (known.Contains(host)) return host;
        var addresses = await AddressesAsync(host, token).ConfigureAwait(false);
        foreach (var machine in known)
        {
            var others = await AddressesAsync(machine, token).ConfigureAwait(false);
            if (others.Intersect(addresses).Any()) return machine;
        }

        return host;
    }

    private static async Task<IPAddress[]> AddressesAsync(string host, CancellationToken token)
    {
        if (IPAddress.TryParse(host, out var address)) return [address];
        try
        {
            return await Dns.GetHostAddressesAsync(host, AddressFamily.InterNetwork, token).ConfigureAwait(false);
        }
        catch (SocketException)
        {
            return [];
        }
    }
}
