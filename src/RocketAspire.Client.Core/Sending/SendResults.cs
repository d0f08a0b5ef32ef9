using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using RocketAspire.Client.Messages;
using RocketAspire.Client.Telemetry;

namespace RocketAspire.Client.Sending;

/// <summary>Decides what the caller learns of a message that a broker has stored: a result, a warning or an exception.</summary>
internal sealed class SendResults(RocketMQClient client, RocketMQProducerOptions options, ILogger logger)
{
    private readonly ConcurrentDictionary<(string Broker, SendStatus Status), bool> _unacknowledged = new();

    /// <summary>Records the attempt if another attempt or an exception follows it.</summary>
    public void NoteUnacknowledged(SendResult result, SendState state)
    {
        if (!options.RetryWhenNotSafe && !DemandsAcknowledgement(state)) return;
        var broker = result.Queue.BrokerName;
        int? code = DemandsAcknowledgement(state) ? SendAnswer.CodeOf(result.Status) : null;
        state.Note(new(broker, client.Routes.MasterOf(broker), code, $"stored, but {result.Status}") { MayBeStored = true });
    }

    /// <summary>Removes the namespace, and reports a missing acknowledgement, because many callers never read the result.</summary>
    /// <exception cref="RocketMQSendException">The options demand an acknowledgement, and the result has none.</exception>
    public SendResult ForCaller(SendResult stored, OutgoingMessage message, SendState state)
    {
        var result = options.Namespace is null
            ? stored
            : stored with { Queue = stored.Queue with { Topic = Namespaces.Unwrap(options.Namespace, stored.Queue.Topic) } };
        if (result.IsAcknowledged) return result;
        if (DemandsAcknowledgement(state))
            throw new RocketMQSendException(message.Topic, state.History, ranOutOfTime: false, state.Took) { Unacknowledged = result };
        if (_unacknowledged.TryAdd((stored.Queue.BrokerName, stored.Status), true))
            Log.SendNotAcknowledged(logger, stored.Queue.BrokerName, stored.Queue.Topic, stored.Status);
        return result;
    }

    /// <summary>A request returns its reply instead of a result, and the reply proves the delivery.</summary>
    private bool DemandsAcknowledgement(SendState state) => options.ThrowIfUnacknowledged && state.Kind != SendKind.Request;
}
