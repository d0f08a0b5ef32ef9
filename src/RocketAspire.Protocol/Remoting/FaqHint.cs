namespace RocketAspire.Protocol.Remoting;

/// <summary>The suffix of remarks about errors that a user can fix. Clients that find it add no hint of their own.</summary>
/// <remarks>
/// Source: https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/common/src/main/java/org/apache/rocketmq/common/help/FAQUrl.java
/// </remarks>
internal static class FaqHint
{
    public const string Text = "\nSee http://rocketmq.apache.org/docs/faq/ for further details.";
}
