using RocketAspire.Broker.Clients;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Pulling;

/// <summary>
/// Asks consumers for their subscriptions when they pull before their heartbeat. After a restart or an election a broker knows no
/// subscriptions, and after a rebalance it may know old ones. Clients send heartbeats only every 30 s, and Apache's broker refuses their
/// pulls until then.
/// </summary>
/// <remarks>A client that can't answer waits for its next heartbeat.</remarks>
internal sealed class SubscriptionInquiry(ConsumerGroupTable consumers, TimeProvider time)
{
    // How long an answer is kept. By then the client has sent a heartbeat, or after a failure its next pull.
    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan NewsAfter = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);
    private const int MostGroups = 256;

    /// <summary>
    /// Returns true when the pull's subscription was unknown and the client has now reported it, so that the pull can be retried.
    /// </summary>
    public async ValueTask<bool> AskAsync(RemotingConnection connection, PullMessageRequestHeader header)
    {
        var beaten = consumers.FindSubscription(header.ConsumerGroup, header.Topic, out var messageModel);
        if (messageModel is not null && !(beaten?.SubVersion < header.SubVersion)) return false;
        var inquiries = connection.GetOrAddTag(static () => new Inquiries());
        Task<ConsumerRunningInfo?> answer;
        lock (inquiries.ByGroup)
        {
            if (inquiries.ByGroup.TryGetValue(header.ConsumerGroup, out var known) && !IsOver(known) && !IsBehind(known, header))
            {
                answer = known.Answer;
            }
            else if (known is null && inquiries.ByGroup.Count >= MostGroups)
            {
                return false;
            }
            else
            {
                inquiries.ByGroup[header.ConsumerGroup] = new Inquiry(
                    answer = ConsumerInquiry.AskAsync(connection, header.ConsumerGroup, clientId: "", Timeout),
                    time.GetTimestamp()
                );
            }
        }

        return await answer.ConfigureAwait(false) is { } info && info.Subscriptions.Any(subscription => subscription.Topic == header.Topic);
    }

    /// <summary>The subscription that the client reported for the topic; null when it wasn't asked, or its answer has expired.</summary>
    /// <param name="messageModel">CLUSTERING or BROADCASTING; null without an answer.</param>
    public SubscriptionData? Find(RemotingConnection connection, PullMessageRequestHeader header, out string? messageModel)
    {
        messageModel = null;
        if (connection.GetTag<Inquiries>() is not { } inquiries) return null;
        Inquiry? inquiry;
        lock (inquiries.ByGroup) inquiry = inquiries.ByGroup.GetValueOrDefault(header.ConsumerGroup);
        if (inquiry is not { Answer: { IsCompletedSuccessfully: true, Result: { } info } } || IsOver(inquiry)) return null;
        messageModel = info.Properties.GetValueOrDefault("messageModel") ?? "CLUSTERING";
        return info.Subscriptions.FirstOrDefault(subscription => subscription.Topic == header.Topic);
    }

    private bool IsOver(Inquiry inquiry) =>
        inquiry.Answer.IsCompleted
        && time.GetElapsedTime(inquiry.AskedAt)
            > (inquiry.Answer is { IsCompletedSuccessfully: true, Result: not null } ? Lifetime : RetryAfter);

    /// <summary>Whether the client has changed its subscription since it was asked.</summary>
    private bool IsBehind(Inquiry inquiry, PullMessageRequestHeader header) =>
        inquiry.Answer is { IsCompletedSuccessfully: true, Result: { } info } && time.GetElapsedTime(inquiry.AskedAt) > NewsAfter
        && info.Subscriptions.Any(subscription => subscription.Topic == header.Topic && subscription.SubVersion < header.SubVersion);

    private sealed record Inquiry(Task<ConsumerRunningInfo?> Answer, long AskedAt);

    private sealed class Inquiries
    {
        public Dictionary<string, Inquiry> ByGroup { get; } = new(StringComparer.Ordinal);
    }
}
