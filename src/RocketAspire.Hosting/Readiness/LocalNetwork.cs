using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using RocketAspire.Remoting;

namespace RocketAspire.Hosting.Readiness;

/// <summary>
/// Whether an address belongs to a network of this machine. A bridge of containers comes up with the first of them. Until then the
/// machine would look for such an address on the networks around, and ask a stranger.
/// </summary>
internal static class LocalNetwork
{
    /// <param name="address"><c>ip:port</c>.</param>
    public static bool Has(string address)
    {
        // A name was given by the user, who knows whose it is.
        if (!IPEndPoint.TryParse(address, out var there)) return true;
        var ip = there.Address;
        return IPAddress.IsLoopback(ip) || Addresses(ip.AddressFamily).Any(own => NetworkOf(own).Contains(ip));
    }

    public static IEnumerable<UnicastIPAddressInformation> Addresses(AddressFamily family) => NetworkCards.All()
        .SelectMany(static card => card.GetIPProperties().UnicastAddresses)
        .Where(own => own.Address.AddressFamily == family);

    public static IPNetwork NetworkOf(UnicastIPAddressInformation own)
    {
        var bytes = own.Address.GetAddressBytes();
        for (var bit = own.PrefixLength; bit < bytes.Length * 8; bit++) bytes[bit / 8] &= (byte)~(0x80 >> (bit % 8));
        return new(new IPAddress(bytes), own.PrefixLength);
    }
}
