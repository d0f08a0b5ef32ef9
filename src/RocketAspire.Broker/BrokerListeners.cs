using System.Net;
using Microsoft.Extensions.Logging;
using RocketAspire.Remoting;

namespace RocketAspire.Broker;

/// <summary>Opens the ports on which clients reach the broker: its own, its group's, and the VIP port two below each.</summary>
internal sealed class BrokerListeners(RemotingServerOptions network, ILoggerFactory loggerFactory)
{
    private RequestDispatcher? _dispatcher;
    private RequestDispatcher? _vipDispatcher;

    public event Action<RemotingConnection>? ConnectionClosed;

    /// <summary>Sets the processors. Call it before the first port opens.</summary>
    /// <param name="table">All processors; the VIP port leaves some out.</param>
    /// <param name="guard">Decides which client may ask; null: every one.</param>
    public void Serve(IReadOnlyList<IRequestProcessor> table, IRequestGuard? guard, ILogger logger)
    {
        _dispatcher = new RequestDispatcher(table, logger, guard);
        _vipDispatcher = new RequestDispatcher(RequestTable.OnVipPort(table), logger, guard);
    }

    /// <exception cref="RemotingBindException">The port is taken; one line.</exception>
    public async Task<RemotingServer> OpenAsync(IPEndPoint endpoint, bool isVip, CancellationToken cancellationToken = default)
    {
        var dispatcher = (isVip ? _vipDispatcher : _dispatcher) ?? throw new InvalidOperationException("Serve comes first.");
        var server = await RemotingServer.StartAsync([endpoint], dispatcher, network, loggerFactory, cancellationToken)
            .ConfigureAwait(false);
        server.Closed += connection => ConnectionClosed?.Invoke(connection);
        return server;
    }
}
