using RocketAspire.Client;
using RocketAspire.Operations;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Clusters.Readiness;

/// <summary>The two questions that readiness puts to a broker. Each answer is a problem in one clause, or null.</summary>
internal interface IBrokerCheck
{
    ReportedTakeover? Takeover => null;

    Task<string?> StoreProblemAsync(string address, CancellationToken cancellationToken);

    /// <summary>Why a master or leader doesn't take messages as safely as its group promises.</summary>
    Task<string?> WriteProblemAsync(string address, CancellationToken cancellationToken);

    void Forget();
}

/// <summary>Checks a broker of any engine through the protocol: it must store one probe message and give it back.</summary>
/// <param name="reported">Receives the runtime information that the check reads, with the timestamp of its request.</param>
internal sealed class MessageCheck(
    RocketMQConnection connection, string brokerName, Action<IReadOnlyDictionary<string, string>, long>? reported = null) : IBrokerCheck
{
    private static readonly TopicConfig Topic =
        new() { TopicName = TopicNames.Probe, ReadQueueNums = 1, WriteQueueNums = 1, Perm = PermName.ReadWrite };

    private readonly RocketMQAdmin _admin = new(connection);
    private readonly MessageSender _sender = new(connection);

    // Each broker has this group, also one that creates no groups by itself.
    private readonly MessagePuller _puller = new(connection, GroupNames.Tools);
    private readonly Client.MessageQueue _queue = new(TopicNames.Probe, brokerName, 0);
    private bool _hasTopic;
    private bool _isProbed;
    private string? _storeProblem;

    public ReportedTakeover? Takeover { get; private set; }

    public void Forget() => (_isProbed, _hasTopic, _storeProblem) = (false, false, null);

    /// <remarks>Only the embedded engine reports a problem. Apache's brokers would need seconds for an answer that names none.</remarks>
    public async Task<string?> StoreProblemAsync(string address, CancellationToken cancellationToken)
    {
        var setup = await BrokerSetup.ReadAsync(connection, address, cancellationToken).ConfigureAwait(false);
        if (!setup.IsEngine) return null;
        try
        {
            var askedAt = connection.Options.Time.GetTimestamp();
            var runtime = await _admin.GetBrokerRuntimeInfoAsync(address, cancellationToken).ConfigureAwait(false);
            _storeProblem = runtime.StoreProblem;
            reported?.Invoke(runtime, askedAt);
            var takeover = Protocol.Bodies.Takeover.Of(runtime);
            if (takeover?.Term != Takeover?.AsOfNow.Term) Takeover = takeover is null ? null : new(takeover);
        }
        catch (Exception e) when (e is RemotingTimeoutException or RemotingSendException)
        {
            // The broker has just answered, so it runs. The last report on its store stays until the next one arrives.
        }

        return _storeProblem;
    }

    public async Task<string?> WriteProblemAsync(string address, CancellationToken cancellationToken)
    {
        if (_isProbed) return await StoreProblemAsync(address, cancellationToken).ConfigureAwait(false);
        if (!_hasTopic) await _admin.CreateTopicAsync(address, Topic, cancellationToken).ConfigureAwait(false);
        _hasTopic = true;
        var message = new RocketMQMessage { Topic = TopicNames.Probe, Body = Guid.NewGuid().ToByteArray() };
        var sent = await _sender.SendAsync(address, _queue, message, cancellationToken).ConfigureAwait(false);
        if (!sent.IsAcknowledged) return $"stored the probe message, but without its slave ({sent.Status})";
        var pulled = await _puller
            .PullAsync(address, TopicNames.Probe, 0, sent.QueueOffset, 1, cancellationToken: cancellationToken)
            .ConfigureAwait(false);
        _isProbed = pulled.Messages.Count > 0 && pulled.Messages[0].Body.Span.SequenceEqual(message.Body.Span);
        // A node that was elected during this check has not reported its takeover yet.
        return _isProbed ? await StoreProblemAsync(address, cancellationToken).ConfigureAwait(false)
            : "stored the probe message, but does not give it back yet";
    }
}
