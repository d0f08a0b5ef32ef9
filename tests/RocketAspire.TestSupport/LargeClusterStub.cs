using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.TestSupport;

/// <summary>
/// A name server and two masters. Each queue of topicN has N + 1 messages, which wait for groupN. As on Apache's brokers, the table of all
/// groups has only the one write queue of each topic.
/// </summary>
public sealed class LargeClusterStub : IAsyncDisposable
{
    private readonly StubCluster _nodes = new();
    private readonly int[] _numbers;

    private LargeClusterStub(int count) => _numbers = [.. Enumerable.Range(0, count)];

    public string NameServer { get; private set; } = "";

    public Dictionary<string, string> Masters { get; } = [];

    public ConcurrentQueue<(string Node, int Code)> Received { get; } = [];

    /// <summary>The read queues of the last topic.</summary>
    public int ReadQueues { get; set; } = 1;

    public Func<string, int, bool> Ignores { get; set; } = static (_, _) => false;

    public int? RefusedCode { get; set; }

    public static async Task<LargeClusterStub> StartAsync(int count)
    {
        var stub = new LargeClusterStub(count);
        foreach (var name in (string[])["broker-a", "broker-b"]) stub.Masters[name] = await stub.ServeAsync(name);
        stub.NameServer = await stub.ServeAsync("namesrv");
        return stub;
    }

    public ValueTask DisposeAsync() => _nodes.DisposeAsync();

    private static int NumberOf(string? name) => int.TryParse(name?[5..], CultureInfo.InvariantCulture, out var number) ? number : -1;

    private static ConsumeStats Progress(string node, int n, int queues) => new(
        [.. Enumerable.Range(0, queues).Select(id => KeyValuePair.Create(new MessageQueue($"topic{n}", node, id), Waiting(n)))], 0);

    private static ConsumeOffset Waiting(int n) => new(n + 1, 0, 0);

    private static byte[] Table(string name, IEnumerable<string> entries) =>
        Encoding.UTF8.GetBytes($"{{\"{name}\":{{{string.Join(',', entries)}}}}}");

    private int ReadQueuesOf(int n) => n == _numbers[^1] ? ReadQueues : 1;

    private Task<string> ServeAsync(string node) => _nodes.ServeAllAsync((request, _) => new(Answer(node, request)));

    private RemotingCommand? Answer(string node, RemotingCommand request)
    {
        Received.Enqueue((node, request.Code));
        if (Ignores(node, request.Code)) return null;
        if (request.Code == RefusedCode) return request.CreateResponse(ResponseCode.NoPermission);
        var n = NumberOf(request.ExtFields["consumerGroup"] ?? request.ExtFields["topic"]);
        if (BodyOf(node, request.Code, n) is { } body) return request.CreateResponse(ResponseCode.Success, body: body);
        return request.Code switch
        {
            RequestCode.GetConsumerConnectionList => request.CreateResponse(ResponseCode.ConsumerNotOnline),
            RequestCode.GetRouteinfoByTopic => request.CreateResponse(ResponseCode.TopicNotExist),
            RequestCode.GetMinOffset => request.Offset(0),
            RequestCode.GetMaxOffset => request.Offset(n + 1),
            _ => request.CreateResponse(ResponseCode.RequestCodeNotSupported),
        };
    }

    private byte[]? BodyOf(string node, int code, int n) => code switch
    {
        RequestCode.GetBrokerClusterInfo => Table("brokerAddrTable", Masters.Select(static one =>
            $$$""" "{{{one.Key}}}":{"cluster":"c","brokerName":"{{{one.Key}}}","brokerAddrs":{"0":"{{{one.Value}}}"}}""")),
        RequestCode.GetAllTopicListFromNameserver =>
            Encoding.UTF8.GetBytes($$"""{"topicList":[{{string.Join(',', _numbers.Select(static i => $"\"topic{i}\""))}}]}"""),
        RequestCode.GetAllTopicConfig => Table("topicConfigTable", _numbers.Select(i =>
            $$""" "topic{{i}}":{"topicName":"topic{{i}}","perm":6,"readQueueNums":{{ReadQueuesOf(i)}},"writeQueueNums":1}""")),
        RequestCode.GetAllSubscriptiongroupConfig =>
            Table("subscriptionGroupTable", _numbers.Select(static i => $$""" "group{{i}}":{"groupName":"group{{i}}"}""")),
        RequestCode.GetAllConsumerOffset => Table("offsetTable", _numbers.Select(static i => $$""" "topic{{i}}@group{{i}}":{0:0}""")),
        RequestCode.GetBrokerConsumeStats => new ConsumeStatsList(
            "", [.. _numbers.Select(i => KeyValuePair.Create<string, IReadOnlyList<ConsumeStats>>($"group{i}", [Progress(node, i, 1)]))], 0)
            .Encode(false),
        RequestCode.GetConsumeStats => Progress(node, n, ReadQueuesOf(n)).Encode(false),
        RequestCode.GetTopicStatsInfo =>
            Table("offsetTable", [$$"""{"brokerName":"{{node}}","queueId":0,"topic":"topic{{n}}"}:{"maxOffset":{{n + 1}}}"""]),
        RequestCode.QueryTopicConsumeByWho => Encoding.UTF8.GetBytes($$"""{"groupList":["group{{n}}"]}"""),
        RequestCode.ViewBrokerStatsData or RequestCode.GetBrokerRuntimeInfo or RequestCode.GetBrokerConfig => "{}"u8.ToArray(),
        _ => null,
    };
}
