using System.Collections.Concurrent;
using System.Text;
using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.TestSupport;

/// <summary>
/// A name server and a master with the topic Orders, which name a release of Apache RocketMQ and never answer what that release ignores.
/// </summary>
public sealed class ApacheStub : IAsyncDisposable
{
    public const int V4_7_0 = 353;
    public const int V4_9_7 = 407;
    public const int V5_3_3 = 479;

    private const int V4_9_1 = 395;

    private readonly StubCluster _nodes = new();
    private readonly int _version;

    private ApacheStub(int version) => _version = version;

    public string NameServer { get; private set; } = "";

    public string Broker { get; private set; } = "";

    public ConcurrentQueue<int> Received { get; } = [];

    public ConcurrentQueue<int> Ignored { get; } = [];

    /// <summary>The answer with the runtime information waits for the task that this returns.</summary>
    public Func<Task> BeforeRuntimeInfo { get; set; } = static () => Task.CompletedTask;

    /// <param name="version">The position in Apache's enumeration of releases.</param>
    public static async Task<ApacheStub> StartAsync(int version)
    {
        var stub = new ApacheStub(version);
        stub.Broker = await stub._nodes.ServeAllAsync(stub.AnswerAsync);
        stub.NameServer = await stub._nodes.ServeAllAsync(stub.AnswerAsync);
        return stub;
    }

    public ValueTask DisposeAsync() => _nodes.DisposeAsync();

    private async ValueTask<RemotingCommand?> AnswerAsync(RemotingCommand request, CancellationToken cancellationToken)
    {
        Received.Enqueue(request.Code);
        if (request.Code == RequestCode.GetBrokerRuntimeInfo) await BeforeRuntimeInfo().WaitAsync(cancellationToken);
        var body = BodyOf(request.Code);
        if (body is null && (_version < V4_9_1 || (request.Code == RequestCode.GetBrokerClusterAclConfig && _version == V4_9_7)))
        {
            Ignored.Enqueue(request.Code);
            return null;
        }

        var answer = body is null
            ? request.CreateResponse(ResponseCode.RequestCodeNotSupported, $" request type {request.Code} not supported")
            : request.CreateResponse(ResponseCode.Success, body: Encoding.UTF8.GetBytes(body));
        answer.MarkSender(new(LanguageCode.Java, _version));
        return answer;
    }

    private string? BodyOf(int code)
    {
        var group = $$$"""{"cluster":"c","brokerName":"broker-a","brokerAddrs":{"0":"{{{Broker}}}"}}""";
        return code switch
        {
            RequestCode.GetBrokerClusterInfo => $$$"""{"brokerAddrTable":{"broker-a":{{{group}}}},"clusterAddrTable":{"c":["broker-a"]}}""",
            RequestCode.GetRouteinfoByTopic =>
                $$"""{"brokerDatas":[{{group}}],"queueDatas":[{"brokerName":"broker-a","perm":6,"readQueueNums":1,"writeQueueNums":1}]}""",
            RequestCode.GetAllTopicConfig =>
                """{"topicConfigTable":{"Orders":{"topicName":"Orders","perm":6,"readQueueNums":1,"writeQueueNums":1}}}""",
            RequestCode.GetTopicStatsInfo =>
                """{"offsetTable":{{"brokerName":"broker-a","queueId":0,"topic":"Orders"}:{"maxOffset":0,"minOffset":0}}}""",
            RequestCode.GetBrokerRuntimeInfo =>
                Encoding.UTF8.GetString(new KvTable(new Dictionary<string, string> { ["putTps"] = "7.0 7.0 7.0" }).Encode()),
            RequestCode.GetBrokerConfig => "aclEnable=false\n",
            RequestCode.GetAllSubscriptiongroupConfig or RequestCode.GetBrokerConsumeStats or RequestCode.ViewBrokerStatsData => "{}",
            RequestCode.CheckClientConfig or RequestCode.GetMaxOffset or RequestCode.GetNamesrvConfig => "",
            _ => null,
        };
    }
}
