using System.Collections.Concurrent;
using System.Text;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests.Popping;

/// <summary>What the admin makes of the answers that Apache RocketMQ 5.5.0 gives about Lite groups and long group names.</summary>
public sealed class ApacheGroupTests : OnEmbeddedCluster
{
    private readonly ConcurrentQueue<int> _codes = new();

    /// <param name="isConnected">The broker then omits the Lite topics, and without offsets in the parent it lists no queue at all.</param>
    [Theory]
    [InlineData("no-backlog", false, 0, 0)]
    [InlineData("backlog", false, 49, 1798577211035)]
    [InlineData("backlog", true, 49, 1798577211035)]
    public async Task The_backlog_of_a_Lite_group_is_that_of_mqadmin(string info, bool isConnected, long backlog, long oldestAt)
    {
        var admin = await AdminAsync(info, isConnected);
        var groups = admin.Groups;

        var all = await groups.GetAllProgressAsync((await admin.Brokers.ListAsync(Ct))[0].Address, Ct);
        var ofAll = Assert.Single(Assert.Single(all.Groups).Value).Queues;
        var ofGroup = await groups.GetProgressAsync("lite1", null, Ct);
        var ofParent = await groups.GetProgressAsync("lite1", "Chats", Ct);

        var row = KeyValuePair.Create(
            new MessageQueue("Chats", "broker-a", -1), new ConsumeOffset(133, 133 - backlog, oldestAt));
        Assert.All([ofAll, ofGroup.Queues, ofParent.Queues], rows => Assert.Equal(row, Assert.Single(rows)));
    }

    [Fact]
    public async Task Another_group_keeps_its_queues_and_gets_no_request_that_would_create_it()
    {
        var admin = await AdminAsync("no-backlog");

        Assert.Equal(133, (await admin.Groups.GetProgressAsync("other", "Chats", Ct)).Backlog);
        Assert.DoesNotContain(RequestCode.GetLiteGroupInfo, _codes);
    }

    [Fact]
    public async Task An_account_that_may_not_list_the_Lite_groups_gets_the_rows_of_the_Lite_topics_without_their_parent()
    {
        var admin = await AdminAsync(info: null);

        var progress = await admin.Groups.GetProgressAsync("lite1", null, Ct);

        Assert.Equal(("%LMQ%$Chats$a82b3", 0), (Assert.Single(progress.Queues).Key.Topic, progress.Backlog));
    }

    [Fact]
    public async Task The_reset_of_a_Lite_group_is_refused_before_it_reaches_a_broker()
    {
        var admin = await AdminAsync("no-backlog");

        await Assert.ThrowsAsync<RocketMQNotSupportedException>(() => admin.Groups.ResetOffsetsAsync("Chats", "lite1", null, true, Ct));

        Assert.DoesNotContain(RequestCode.InvokeBrokerToResetOffset, _codes);
    }

    [Theory]
    [InlineData("long-name-create")]
    [InlineData("long-name-pull")]
    [InlineData("long-name-retry")]
    public void The_refusal_of_a_long_group_name_names_the_limit(string name)
    {
        var request = RemotingCommand.CreateRequest(RecordedAnswers.RequestOf(name).GetProperty("code").GetInt32());
        var answer = request.Recorded(name);

        var refusal = new RocketMQResponseException("127.0.0.1:1", request.Code, answer.Code, answer.Remark);
        var ofShortName = new RocketMQResponseException(
            "127.0.0.1:1", request.Code, ResponseCode.SubscriptionGroupNotExist, $"subscription group [{new('g', 120)}] does not exist");

        Assert.Contains("more than 120 characters", refusal.Advice);
        Assert.StartsWith("create the consumer group", ofShortName.Advice);
    }

    /// <param name="info">The name of the answer about the group's Lite topics; null: the account may not ask about Lite groups.</param>
    private async Task<RocketMQAdmin> AdminAsync(string? info, bool isConnected = false)
    {
        await Cluster.TopicAsync(4, "Chats", "LITE");
        var bound = new SubscriptionGroupConfig { GroupName = "lite1", Attributes = new() { ["+lite.bind.topic"] = "Chats" } };
        await Cluster.Admin.Groups.CreateOrUpdateAsync(bound, cancellationToken: Ct);
        var apache = await Cluster.AsApacheAsync(request =>
        {
            _codes.Enqueue(request.Code);
            return request.Code switch
            {
                RequestCode.GetConsumeStats when request.ExtFields["topic"] is not null => request.Recorded("progress-in-parent"),
                RequestCode.GetConsumeStats => Progress(request),
                RequestCode.GetBrokerConsumeStats => request.CreateResponse(ResponseCode.Success, body: Encoding.UTF8.GetBytes(
                    $$"""{"consumeStatsList":[{"lite1":[{{Encoding.UTF8.GetString(Progress(request).Body.Span)}}]}]}""")),
                RequestCode.GetBrokerLiteInfo when info is null => request.CreateResponse(ResponseCode.NoPermission),
                RequestCode.GetLiteGroupInfo => request.Recorded(info!),
                _ => null,
            };
        });
        return new(Cluster.Own(new RocketMQConnection(new() { NameServers = [apache], RequestTimeout = Eventually.Limit })));

        RemotingCommand Progress(RemotingCommand request) => isConnected
            ? request.CreateResponse(ResponseCode.Success, body: new ConsumeStats([], 0).Encode(quoteKeys: false))
            : request.Recorded("progress");
    }
}
