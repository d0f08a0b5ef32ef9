using System.Net;
using Microsoft.Extensions.Logging;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.NameServer.Controllers;

/// <summary>
/// The controller inside a name server. This engine's brokers elect their masters themselves, so it only reports their groups' status and
/// forwards administrators' requests. It stores nothing.
/// </summary>
internal sealed class EmbeddedController(RemotingServer server, RemotingClient client) : IAsyncDisposable
{
    /// <exception cref="RemotingBindException">Its port can't be had.</exception>
    public static async Task<EmbeddedController> StartAsync(
        ControllerOptions options,
        IPAddress address,
        RemotingServerOptions remoting,
        TlsClient? tls,
        RouteTable routes,
        ILoggerFactory loggerFactory,
        CancellationToken cancellationToken
    )
    {
        var client = new RemotingClient(new RemotingClientOptions { Time = remoting.Time, Tls = tls }, loggerFactory);
        try
        {
            var logger = loggerFactory.CreateLogger<EmbeddedController>();
            var groups = new ControlledGroups(routes, client);
            routes.Registered += groups.Note;
            var table = Table(new(options, new ControllerPeers(options, client), groups));
            var dispatcher = new RequestDispatcher(table, logger);
            var server = await RemotingServer
                .StartAsync([new IPEndPoint(address, options.Self.Port)], dispatcher, remoting, loggerFactory, cancellationToken)
                .ConfigureAwait(false);
            Log.ControllerReady(logger, options.SelfId, string.Join(", ", server.BoundEndpoints));
            return new EmbeddedController(server, client);
        }
        catch
        {
            await client.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await server.DisposeAsync().ConfigureAwait(false);
        await client.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>All that a controller answers. What Apache's brokers ask of theirs isn't among it: they can't be led by this one.</summary>
    private static IRequestProcessor[] Table(ControllerRequests requests) =>
        [
            Processor.Of(RequestCode.ControllerGetMetadataInfo, requests.GetMetadataAsync),
            Processor.Of(RequestCode.ControllerGetSyncStateData, requests.GetReplicasAsync),
            Processor.Of(RequestCode.ControllerElectMaster, requests.ElectMasterAsync),
            Processor.Of(RequestCode.CleanBrokerData, requests.CleanAsync),
            Processor.Of(RequestCode.GetControllerConfig, requests.GetConfig),
            Processor.Of(RequestCode.UpdateControllerConfig, ControllerRequests.UpdateConfig),
        ];
}
