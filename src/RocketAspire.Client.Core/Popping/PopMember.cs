using Microsoft.Extensions.Logging;
using RocketAspire.Client.Consuming;

namespace RocketAspire.Client.Popping;

internal sealed class PopMember(PopSession session, DirectHandler? direct, ILogger logger) : SessionMember(session, direct)
{
    /// <summary>A broker without useServerSideResetOffset leaves it to the clients to store a reset.</summary>
    public override async ValueTask ResetOffsetsAsync(
        string topic, IReadOnlyDictionary<MessageQueue, long> offsets, CancellationToken cancellationToken)
    {
        Log.OffsetsReset(logger, Group, offsets.Count, topic);
        foreach (var (queue, offset) in offsets.Where(one => one.Key.Topic == topic))
            await session.Calls.UpdateOffsetAsync(queue, offset, cancellationToken, needsMaster: true).ConfigureAwait(false);
    }

    public override void LiteTopicLost(string liteTopic) => session.Lite?.Lose(liteTopic);
}
