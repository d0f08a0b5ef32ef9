using System.Collections.Concurrent;
using System.Net;
using RocketAspire.Client;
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

    /// <summary>Returns the entry of a topic's queue at an offset.</summary>
    public Func<string, long, ConsumeQueueData> Entry { get; set; } = static (_, _) => new(0, 10, 0);

    /// <summary>Returns the topic of the message at a place in the log.</summary>
    public Func<long, string> TopicAt { get; set; } = static _ => "Orders";

    /// <summary>Figures that replace or add to its usual runtime information.</summary>
    public ConcurrentDictionary<string, string> Runtime { get; } = [];

    public int QueueRequests => _queueRequests;

    public ConcurrentBag<string> Users { get; } = [];

    /// <summary>The code with which it answers a request for its users.</summary>
    public int UsersAnswer { get; set; } = ResponseCode.Success;

    public IEnumerable<(int Code, Func<RemotingCommand, RemotingCommand?> Answer)> Requests =>
    [
        (RequestCode.GetTopicStatsInfo, ReadQueues),
        (RequestCode.ViewMessageById, ReadMessage),
        (RequestCode.AuthListUser, ReadUsers),
        (RequestCode.QueryConsumeQueue, ReadEntry),
        (RequestCode.GetMinOffset, request => ReadOffset(request, static queue => queue.MinOffset)),
        (RequestCode.GetMaxOffset, request => ReadOffset(request, static queue => queue.MaxOffset)),
        (RequestCode.CleanUnusedTopic, AnswerEmpty),
        (RequestCode.AuthGetUser, AnswerEmpty),
        (RequestCode.AuthGetAcl, AnswerEmpty),
        (RequestCode.AuthListAcl, AnswerEmpty),
    ];

    private static RemotingCommand AnswerEmpty(RemotingCommand request) => request.CreateResponse(ResponseCode.Success);

    private static long Number(RemotingCommand request, string field) => long.Parse(request.ExtFields[field]!, null);

    private RemotingCommand ReadEntry(RemotingCommand request)
    {
        var body = new QueryConsumeQueueBody { Entries = [Entry(request.ExtFields["topic"]!, Number(request, "index"))] };
        return request.CreateResponse(ResponseCode.Success, body: body.Encode());
    }

    private RemotingCommand ReadOffset(RemotingCommand request, Func<TopicOffset, long> bound)
    {
        var answer = request.CreateResponse(ResponseCode.Success);
        answer.ExtFields.Add("offset", Queue(request.ExtFields["topic"]!) is { } queue ? bound(queue) : 0);
        return answer;
    }

    private RemotingCommand ReadQueues(RemotingCommand request)
    {
        Interlocked.Increment(ref _queueRequests);
        var topic = request.ExtFields["topic"]!;
        var table = new TopicStatsTable(Queue(topic) is { } queue ? [new(new(topic, "broker-a", 0), queue)] : []);
        return request.CreateResponse(ResponseCode.Success, body: table.Encode(quoteKeys: false));
    }

    private RemotingCommand ReadMessage(RemotingCommand request)
    {
        var position = Number(request, "offset");
        if (StoredAtMs is not { } time || position < LogStart) return request.CreateResponse(ResponseCode.SystemError, "no message");
        var host = new IPEndPoint(IPAddress.Loopback, 1);
        var message = new MessageRecord { Topic = TopicAt(position), StoreTimestamp = time, BornHost = host, StoreHost = host };
        var body = new byte[MessageRecordCodec.Measure(message)];
        MessageRecordCodec.Encode(message, body);
        return request.CreateResponse(ResponseCode.Success, body: body);
    }

    private RemotingCommand ReadUsers(RemotingCommand request) => UsersAnswer == ResponseCode.Success
        ? request.CreateResponse(ResponseCode.Success, body: UserInfo.EncodeList([.. Users.Select(static name => new UserInfo(name))]))
        : request.CreateResponse(UsersAnswer, UsersAnswer switch
        {
            ResponseCode.NoPermission => "User:operator is not found",
            ResponseCode.SystemError => "java.lang.IllegalStateException: The authenticationMetadataProvider is not configured",
            _ => "busy",
        });
}
