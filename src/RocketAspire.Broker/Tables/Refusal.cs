using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Tables;

internal readonly record struct Refusal(int Code, string Remark)
{
    public const string SlaveRemark = SlaveRemarks.Refused;

    /// <summary>Apache's tools go on after this code, and our client sees from the remark that nothing was deleted.</summary>
    internal static Refusal DeletionLeftToMaster => new(ResponseCode.Success, SlaveRemarks.DeletionLeft);

    public static Refusal NoTopic(string topic) =>
        new(ResponseCode.TopicNotExist, $"topic[{topic}] not exist, apply first please! {FaqHint.Text}");

    public static Refusal IllegalQueue(int code, RemotingConnection connection, TopicConfig topic, int queueId) =>
        new(code, $"queueId[{queueId}] is illegal, topic:[{topic.TopicName}] topicConfig.readQueueNums:[{topic.ReadQueueNums}] "
            + $"consumer:[/{connection.RemoteAddress}]");
}
