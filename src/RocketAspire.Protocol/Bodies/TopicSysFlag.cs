namespace RocketAspire.Protocol.Bodies;

/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/common/src/main/java/org/apache/rocketmq/common/sysflag/TopicSysFlag.java
/// </remarks>
internal static class TopicSysFlag
{
    public const int Unit = 1;
    public const int UnitSub = 2;
}
