namespace RocketAspire.Client.Consuming;

/// <summary>
/// A queue waits for its master, because the slave has no offset of the group. The consumer has noted where a new group starts, so it
/// misses no message that is sent while it runs.
/// </summary>
/// <remarks>The queue's end could skip a backlog, and its first message could repeat days of messages.</remarks>
internal sealed class OffsetAtMasterException(string group, MessageQueue queue)
    : RocketMQException($"the master of {queue.BrokerName} is away, and its slave has no offset of group {group} in {queue.Topic}")
{
    public override bool IsTransient => true;

    public override string Advice => "bring the master back, and keep a new group running until then, because no broker has its start; "
        + "without a master, only ConsumeFromWhere.FirstOffset reads such a queue";
}
