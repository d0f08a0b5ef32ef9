using System.Collections.Concurrent;
using System.Net;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Tool.Tests.Deployments;

/// <summary>The log, queues and users of one stub broker.</summary>
internal sealed class StubStore
{
    private int _queueRequests;

    public long LogStart { get; set; }

    /// <summary>The store time of the message that it shows for any place in its log; null when it shows none.</summary>
    public long? StoredAtMs { get; set; }

    /// <summary>Returns queue 0 of a topic, or null for no queue.</summary>
    public Func<string, TopicOffset?> Queue { get; set; } = static _ => null;

    public int QueueRequests => _queueRequests;

    public ConcurrentBag<string> Users { get; } = [];

    public bool ListsUsers { get; set; } = true;

    public IEnumerable<(int Code, Func<RemotingCommand, RemotingCommand?> Answer)> Requests =>
    [
        (RequestCode.GetTopicStatsInfo, ReadQueues),
        (RequestCode.ViewMessageById, ReadMessage),
        (RequestCode.AuthListUser, ReadUsers),
    ];

    private RemotingCommand ReadQueues(RemotingCommand request)
    {
        Interlocked.Increment(ref _queueRequests);
        var topic = request.ExtFields["topic"]!;
        var table = new TopicStatsTable(Queue(topic) is { } queue ? [new(new(topic, "broker-a", 0), queue)] : []);
        return request.CreateResponse(ResponseCode.Success, body: table.Encode(quoteKeys: false));
    }

    private RemotingCommand ReadMessage(RemotingCommand request)
    {
        if (StoredAtMs is not { } time) return request.CreateResponse(ResponseCode.SystemError, "no message");
        var host = new IPEndPoint(IPAddress.Loopback, 1);
        var message = new MessageRecord { Topic = "Orders", StoreTimestamp = time, BornHost = host, StoreHost = host };
        var body = new byte[MessageRecordCodec.Measure(message)];
        MessageRecordCodec.Encode(message, body);
        return request.CreateResponse(ResponseCode.Success, body: body);
    }

    private RemotingCommand ReadUsers(RemotingCommand request) => ListsUsers
        ? request.CreateResponse(ResponseCode.Success, body: UserInfo.EncodeList([.. Users.Select(static name => new UserInfo(name))]))
        : request.CreateResponse(ResponseCode.NoPermission, "User:operator is not found");
}
