using System.Globalization;

namespace RocketAspire.Protocol.Config;

/// <summary>The form of <c>dLegerPeers</c> and <c>controllerDLegerPeers</c>: <c>n0-ip:port;n1-ip:port</c>.</summary>
internal static class PeerList
{
    /// <summary>The id, address and port of each node; a part that can't be read is left out.</summary>
    public static IEnumerable<(string Id, string Host, int Port)> Read(string text)
    {
        foreach (var peer in text.Split(';', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            var dash = peer.IndexOf('-', StringComparison.Ordinal);
            var colon = peer.LastIndexOf(':');
            if (
                dash > 0
                && colon > dash
                && int.TryParse(peer.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var port)
            )
            {
                yield return (peer[..dash], peer[(dash + 1)..colon], port);
            }
        }
    }
}
