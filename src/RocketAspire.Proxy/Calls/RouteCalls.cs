using System.Net;
using Microsoft.Extensions.Logging;
using RocketAspire.Client;
using RocketAspire.Proxy.Cluster;
using RocketAspire.Proxy.V2;

namespace RocketAspire.Proxy.Calls;

/// <summary>The calls that ask where a topic's queues are.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/grpc/v2/route/RouteActivity.java
/// </remarks>
internal sealed class RouteCalls(ClusterKnowledge cluster, ProxyOptions options, ILogger logger)
{
    private int _hasSeenNamespace;

    /// <summary>
    /// QueryRoute: a topic's queues, each with the proxy's address. That is the address that the client connected to, so port mappings
    /// work. Apache's proxy uses its own port there.
    /// </summary>
    public async Task<QueryRouteResponse> QueryRouteAsync(CallContext call, QueryRouteRequest request)
    {
        if (Checks.Topic(request.Topic) is { } wrong) return new() { Status = wrong };
        if (request.Topic.ResourceNamespace.Length > 0 && Interlocked.Exchange(ref _hasSeenNamespace, 1) == 0)
            Log.NamespaceIgnored(logger, request.Topic.ResourceNamespace);
        var route = await cluster.RouteAsync(request.Topic.Name, call.Ended).ConfigureAwait(false);
        var kinds = await cluster.KindsAsync(request.Topic.Name, call.Ended).ConfigureAwait(false);
        IReadOnlyList<MessageType> accepted = [.. kinds.AcceptedFor(call)];
        var response = new QueryRouteResponse { Status = Statuses.Ok };
        foreach (var queues in route.Data.QueueDatas)
        {
            foreach (var broker in BrokersOf(route, queues.BrokerName, EndpointsFor(call, request.Endpoints)))
                response.MessageQueues.Add(Queues(queues, request.Topic, broker, accepted));
        }

        return response;
    }

    /// <summary>QueryAssignment: what a push consumer is to receive from: each broker, or for an ordered group each queue.</summary>
    public async Task<QueryAssignmentResponse> QueryAssignmentAsync(CallContext call, QueryAssignmentRequest request)
    {
        if ((Checks.Topic(request.Topic) ?? Checks.Group(request.Group)) is { } wrong) return new() { Status = wrong };
        var route = await cluster.RouteAsync(request.Topic.Name, call.Ended).ConfigureAwait(false);
        var isOrdered = await cluster.GroupAsync(request.Group.Name, call.Ended).ConfigureAwait(false) is { ConsumeMessageOrderly: true }
            && !(await cluster.KindsAsync(request.Topic.Name, call.Ended).ConfigureAwait(false)).IsLite;
        var response = new QueryAssignmentResponse();
        foreach (var queues in route.Data.QueueDatas.Where(static queues => (queues.Perm & PermName.Read) != 0 && queues.ReadQueueNums > 0))
        {
            var master = BrokersOf(route, queues.BrokerName, EndpointsFor(call, request.Endpoints))
                .FirstOrDefault(static broker => broker.Id == BrokerData.MasterId);
            if (master is null) continue;
            var permission = PermissionOf(queues.Perm);
            foreach (var id in isOrdered ? Enumerable.Range(0, queues.ReadQueueNums) : [-1])
            {
                var queue = new V2.MessageQueue { Topic = request.Topic, Id = id, Permission = permission, Broker = master };
                response.Assignments.Add(new Assignment { MessageQueue = queue });
            }
        }

        response.Status = response.Assignments.Count > 0 ? Statuses.Ok : Statuses.Of(Code.Forbidden, "no readable queue");
        return response;
    }

    private Endpoints EndpointsFor(CallContext call, Endpoints? told)
    {
        if (options.Advertised.Count > 0) return Parse(options.Advertised);
        return told is { Addresses.Count: > 0 } ? told : Parse([call.Came]);
    }

    private static IEnumerable<V2.Broker> BrokersOf(TopicRoute route, string brokerName, Endpoints endpoints) =>
        route
            .Data.BrokerDatas.Where(broker => broker.BrokerName == brokerName)
            .SelectMany(broker =>
                broker.BrokerAddrs.Keys.Select(id => new V2.Broker
                {
                    Name = brokerName,
                    Id = (int)id,
                    Endpoints = endpoints,
                })
            );

    private static Permission PermissionOf(int perm) => (perm & PermName.ReadWrite) switch
    {
        PermName.ReadWrite => Permission.ReadWrite,
        PermName.Read => Permission.Read,
        PermName.Write => Permission.Write,
        _ => Permission.None,
    };

    /// <summary>
    /// Those that can only be read come first, then those that can only be written, then the rest; Apache numbers them so.
    /// </summary>
    private static IEnumerable<V2.MessageQueue> Queues(
        QueueData queues, Resource topic, V2.Broker broker, IReadOnlyList<MessageType> accepted)
    {
        var permission = PermissionOf(queues.Perm);
        var both = permission == Permission.ReadWrite ? Math.Min(queues.ReadQueueNums, queues.WriteQueueNums) : 0;
        var read = permission is Permission.ReadWrite or Permission.Read ? queues.ReadQueueNums - both : 0;
        var write = permission is Permission.ReadWrite or Permission.Write ? queues.WriteQueueNums - both : 0;
        var none = permission == Permission.None ? Math.Max(1, Math.Max(queues.ReadQueueNums, queues.WriteQueueNums)) : 0;
        var id = 0;
        foreach (
            var (count, allowed) in new[]
            {
                (read, Permission.Read),
                (write, Permission.Write),
                (both, Permission.ReadWrite),
                (none, Permission.None),
            }
        )
        {
            for (var i = 0; i < count; i++)
            {
                var queue = new V2.MessageQueue { Topic = topic, Id = id++, Permission = allowed, Broker = broker };
                queue.AcceptMessageTypes.Add(accepted);
                yield return queue;
            }
        }
    }

    private static Endpoints Parse(IReadOnlyList<string> addresses)
    {
        var endpoints = new Endpoints();
        foreach (var address in addresses)
        {
            var colon = address.LastIndexOf(':');
            var host = address[..colon].Trim('[', ']');
            endpoints.Scheme =
                !IPAddress.TryParse(host, out var ip) ? AddressScheme.DomainName
                : ip.AddressFamily == System.Net.Sockets.AddressFamily.InterNetworkV6 ? AddressScheme.Ipv6
                : AddressScheme.Ipv4;
            endpoints.Addresses.Add(
                new Address { Host = host, Port = int.Parse(address.AsSpan(colon + 1), System.Globalization.CultureInfo.InvariantCulture) }
            );
        }

        return endpoints;
    }
}
