using RocketAspire.Broker.AclV2;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Broker.Tests.AclV2;

public sealed class AclV2RequirementsTests
{
    [Theory]
    [InlineData(RequestCode.SendMessage, "topic=T group=P", "Topic:T=Pub")]
    [InlineData(RequestCode.SendMessageV2, "a=P b=T", "Topic:T=Pub")]
    [InlineData(RequestCode.SendBatchMessage, "a=P b=%RETRY%G", "Group:G=Sub")]
    [InlineData(RequestCode.PullMessage, "topic=T consumerGroup=G", "Group:G=Sub Topic:T=Sub")]
    [InlineData(RequestCode.PullMessage, "topic=%RETRY%G consumerGroup=G", "Group:G=Sub")]
    [InlineData(RequestCode.LitePullMessage, "topic=%RETRY%other consumerGroup=G", "Group:G=Sub Group:other=Sub")]
    [InlineData(RequestCode.AckMessage, "topic=%RETRY%G_T consumerGroup=G", "Group:G=Sub Topic:T=Sub")]
    [InlineData(RequestCode.ChangeMessageInvisibletime, "topic=%RETRY%G+T consumerGroup=G", "Group:G=Sub Topic:T=Sub")]
    [InlineData(RequestCode.QueryConsumerOffset, "topic=T consumerGroup=G", "Group:G=Sub, Get Topic:T=Sub, Get")]
    [InlineData(RequestCode.UnregisterClient, "clientID=c producerGroup=P", "")]
    [InlineData(RequestCode.GetConsumeStats, "consumerGroup=G topic=", "Group:G=Get")]
    [InlineData(
        RequestCode.QueryCorrectionOffset,
        "topic=T compareGroup=A filterGroups=B,C",
        "Group:A=Get Topic:T=Get Group:B=Get Group:C=Get"
    )]
    [InlineData(RequestCode.UpdateBrokerConfig, "", "Cluster:C1=Update")]
    [InlineData(RequestCode.AuthListUser, "", "Cluster:C1=Get")]
    [InlineData(RequestCode.GetBrokerConfig, "", "")]
    public void A_header_names_topics_and_groups(int code, string fields, string needs)
    {
        var ext = new ExtFields();
        foreach (var field in fields.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            ext.Add(field[..field.IndexOf('=')], field[(field.IndexOf('=') + 1)..]);
        Assert.Equal(needs, Text(RemotingCommand.CreateRequest(code, ext)));
    }

    [Theory]
    [InlineData(
        RequestCode.HeartBeat,
        """{"clientID":"c","producerDataSet":[{"groupName":"P"}],"consumerDataSet":[{"groupName":"G","subscriptionDataSet":[{"topic":"T"},{"topic":"%RETRY%G"}]}]}""",
        "Group:G=Sub Topic:T=Sub"
    )]
    [InlineData(
        RequestCode.LockBatchMq,
        """{"consumerGroup":"G","clientId":"c","mqSet":[{"topic":"T","brokerName":"b","queueId":0},{"topic":"T","brokerName":"b","queueId":1}]}""",
        "Group:G=Sub Topic:T=Sub"
    )]
    [InlineData(RequestCode.UpdateAndCreateSubscriptiongroup, """{"groupName":"G"}""", "Group:G=Create")]
    [InlineData(
        RequestCode.UpdateAndCreateTopicList,
        """{"topicConfigList":[{"topicName":"T"},{"topicName":"U"}]}""",
        "Topic:T=Create Topic:U=Create"
    )]
    [InlineData(RequestCode.SetMessageRequestMode, """{"consumerGroup":"G","topic":"T","mode":"POP"}""", "Group:G=Update")]
    public void A_body_names_them_too(int code, string body, string needs) =>
        Assert.Equal(needs, Text(RemotingCommand.CreateRequest(code, null, System.Text.Encoding.UTF8.GetBytes(body))));

    [Fact]
    public void A_body_that_cant_be_read_is_told() =>
        Assert.Throws<FastJsonException>(() =>
            AclV2Requirements.Of(RemotingCommand.CreateRequest(RequestCode.HeartBeat, null, "{{"u8.ToArray()), "C1")
        );

    private static string Text(RemotingCommand request) =>
        string.Join(' ', AclV2Requirements.Of(request, "C1").Select(static need => $"{need.Resource}={need.Actions}"));
}
