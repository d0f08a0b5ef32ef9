using System.Net.NetworkInformation;

namespace RocketAspire.Remoting;

/// <summary>
/// Lists this machine's network interfaces, and tolerates one that disappears meanwhile, as those of containers do.
/// </summary>
internal static class NetworkCards
{
    private const int Tries = 20;

    /// <summary>None where the system doesn't show them.</summary>
    public static IReadOnlyList<NetworkInterface> All() => All(NetworkInterface.GetAllNetworkInterfaces);

    internal static IReadOnlyList<NetworkInterface> All(Func<NetworkInterface[]> look)
    {
        for (var tries = 1; ; tries++)
        {
            try
            {
                return look();
            }
            catch (Exception e) when (e is ArgumentException or NetworkInformationException)
            {
                // .NET takes the address of an interface that has just gone for an invalid one.
                if (tries == Tries) return [];
            }
        }
    }
}
