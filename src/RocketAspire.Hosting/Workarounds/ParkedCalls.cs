using System.Net;
using System.Net.Sockets;
using Aspire.Hosting.ApplicationModel;

namespace RocketAspire.Hosting.Workarounds;

/// <summary>
/// Makes the calls to a dead service fail, as they do in production. Aspire's proxy parks their connections until the service is back, and
/// closes the oldest one only when it has too many. So this class keeps parking its own.
/// </summary>
/// <remarks>Source: https://github.com/microsoft/dcp/blob/main/internal/proxy/netproxy.go</remarks>
internal sealed class ParkedCalls : IAsyncDisposable
{
    private const int MostParked = 20;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);

    private readonly CancellationTokenSource _end = new();
    private readonly Task _failing;

    public ParkedCalls(IResource dead)
    {
        var proxied = dead.Annotations.OfType<EndpointAnnotation>()
            .Where(static one => one is { IsProxied: true, Protocol: ProtocolType.Tcp });
        var allocated = proxied.Select(static one => one.AllocatedEndpoint).OfType<AllocatedEndpoint>();
        _failing = Task.WhenAll(allocated.Select(endpoint => FailAsync(endpoint, _end.Token)));
    }

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync().ConfigureAwait(false);
        await _failing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _end.Dispose();
    }

    /// <summary>Each address of <c>localhost</c> has a proxy of its own.</summary>
    private static async Task FailAsync(AllocatedEndpoint endpoint, CancellationToken token)
    {
        var addresses = await Dns.GetHostAddressesAsync(endpoint.Address, token).ConfigureAwait(false);
        await Task.WhenAll(addresses.Select(address => CrowdAsync(new(address, endpoint.Port), token))).ConfigureAwait(false);
    }

    /// <summary>Ends with an exception when no proxy listens.</summary>
    private static async Task CrowdAsync(IPEndPoint proxy, CancellationToken token)
    {
        while (true)
        {
            List<TcpClient> crowd = [.. Enumerable.Range(0, MostParked).Select(_ => new TcpClient(proxy.AddressFamily))];
            try
            {
                foreach (var client in crowd) await client.ConnectAsync(proxy, token).ConfigureAwait(false);
                await Task.Delay(Interval, token).ConfigureAwait(false);
            }
            finally
            {
                crowd.ForEach(static client => client.Dispose());
            }
        }
    }
}
