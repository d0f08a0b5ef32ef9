using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;
using RocketAspire.Client.Messages;
using RocketAspire.Client.Telemetry;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using WireId = RocketAspire.Protocol.Messages.MessageId;

namespace RocketAspire.Client.Sending;

/// <summary>
/// Ends transactions and answers brokers' checks. A check that can't be answered now is dropped, because the broker repeats it.
/// </summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/client/src/main/java/org/apache/rocketmq/client/impl/producer/DefaultMQProducerImpl.java
/// </remarks>
internal sealed class TransactionResolver : IAsyncDisposable
{
    private const string NoChecker = "the producer has no TransactionChecker. Give it one, or another Group than the sender has";

    // A hung checker must not block the other checks. The broker repeats this one.
    private static readonly TimeSpan CheckLimit = TimeSpan.FromSeconds(30);

    private readonly RocketMQClient _client;
    private readonly RocketMQProducerOptions _options;
    private readonly ILogger _logger;
    private readonly ObserverSet _observers;
    private readonly CancellationTokenSource _stop = new();
    private readonly WaitingChecks _checks = new();
    private readonly Task _checking;

    // The ids of messages whose local part is running, with the number of these parts: an application may use an id twice.
    private readonly ConcurrentDictionary<string, int> _running = new(StringComparer.Ordinal);

    public TransactionResolver(RocketMQClient client, RocketMQProducerOptions options, string group, ILogger logger)
    {
        _client = client;
        _options = options;
        Group = group;
        _logger = logger;
        _observers = new ObserverSet(options, logger);
        _checking = options.TransactionChecker is null ? Task.CompletedTask : Task.Run(CheckAllAsync);
    }

    /// <summary>The producer group, including its namespace.</summary>
    public string Group { get; }

    /// <summary>
    /// Sends the result to the half message's broker. False: the broker didn't confirm it and will check the transaction.
    /// </summary>
    public async ValueTask<bool> EndAsync(
        RocketMQMessage message,
        SendResult half,
        TransactionState state,
        CancellationToken cancellationToken
    )
    {
        // The half message is stored at the broker that acknowledged it, even if that one is no longer the master in the route.
        if (!WireId.TryParse(half.OffsetMessageId, out _, out var physicalOffset)) return false;
        var broker = half.Queue.BrokerName;
        var header = new EndTransactionRequestHeader
        {
            ProducerGroup = Group,
            TranStateTableOffset = half.QueueOffset,
            CommitLogOffset = physicalOffset,
            CommitOrRollback = FlagOf(state),
            MsgId = half.MessageId,
            TransactionId = half.TransactionId,
        };
        var reason = "the broker group has no master";
        if (_client.Routes.MasterOf(broker) is { } address)
        {
            Observe(
                new(
                    Group,
                    half.Queue.Topic,
                    half.MessageId,
                    message.Tag,
                    message.Keys,
                    address,
                    half.TransactionId,
                    state,
                    FromCheck: false
                )
            );
            var fields = FieldsOf(header, Namespaces.Wrap(_options.Namespace, half.Queue.Topic), broker);
            reason = await SendEndAsync(_client.Connection.SendAddress(address), fields, state, cancellationToken).ConfigureAwait(false);
            // Apache's proxy answers every end with success, and forwards only the answers to checks.
            if (reason is null) return !await IsProxyAsync(address).ConfigureAwait(false);
        }

        Log.EndNotDelivered(_logger, half.MessageId, state.ToString(), broker, reason);
        return false;
    }

    /// <summary>
    /// Suppresses checks for the message until <see cref="EndLocal"/>, because its running local part determines the result.
    /// </summary>
    public void BeginLocal(string messageId) => _running.AddOrUpdate(messageId, 1, static (_, count) => count + 1);

    public void EndLocal(string messageId)
    {
        if (_running.AddOrUpdate(messageId, 0, static (_, count) => count - 1) == 0) _running.TryRemove(new(messageId, 0));
    }

    /// <summary>Queues a broker's check. Never waits.</summary>
    public void EnqueueCheck(string brokerAddress, string? brokerName, CheckTransactionStateRequestHeader header, MessageRecord record)
    {
        var half = new RocketMQReceivedMessage(record, brokerName ?? "", _options.Namespace) { Serializer = _options.Serializer };
        // A checker that finds no data yet would return Rollback and defeat the following commit. The broker repeats the check.
        if (_running.ContainsKey(half.MessageId)) return;
        if (_options.TransactionChecker is null)
            Log.CheckNotAnswered(_logger, brokerAddress, half.MessageId, NoChecker);
        else if (!_checks.TryAdd(new(brokerAddress, brokerName, header, half)))
            Log.CheckNotAnswered(_logger, brokerAddress, half.MessageId, $"{WaitingChecks.MostMebibytes} MiB of checks are waiting");
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        // A checker that ignores its token doesn't delay the disposal further.
        await Task.WhenAny(_checking, Task.Delay(TimeSpan.FromSeconds(1), _client.SystemTime)).ConfigureAwait(false);
    }

    private async Task CheckAllAsync()
    {
        try
        {
            while (true) await AnswerAsync(await _checks.TakeAsync(_stop.Token).ConfigureAwait(false)).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            // The producer is being disposed.
        }
    }

    private async Task AnswerAsync(WaitingCheck check)
    {
        var state = TransactionState.Unknown;
        // Before the checker runs, because it may read at once and answer late.
        var isYoung = IsYoung(check.Half);
        try
        {
            state = await Failures
                .Observed(_options.TransactionChecker!(check.Half, _stop.Token).AsTask())
                .WaitAsync(CheckLimit, _client.Time, _stop.Token)
                .ConfigureAwait(false);
        }
        catch (Exception e)
        {
            Log.CheckerFailed(_logger, check.Half.MessageId, e);
        }

        if (state == TransactionState.Rollback && isYoung) state = TransactionState.Unknown;
        var header = new EndTransactionRequestHeader
        {
            ProducerGroup = Group,
            TranStateTableOffset = check.Header.TranStateTableOffset,
            CommitLogOffset = check.Header.CommitLogOffset,
            CommitOrRollback = FlagOf(state),
            FromTransactionCheck = true,
            MsgId = check.Half.Property(MessageProperties.UniqKey) ?? check.Header.MsgId ?? "",
            TransactionId = check.Header.TransactionId,
        };
        Observe(
            new(
                Group,
                check.Half.WireTopic,
                header.MsgId,
                check.Half.Tag,
                check.Half.Keys,
                check.Address,
                check.Header.TransactionId,
                state,
                FromCheck: true
            )
        );
        var fields = FieldsOf(header, check.Half.WireTopic, check.BrokerName);
        if (await SendEndAsync(check.Address, fields, state, _stop.Token).ConfigureAwait(false) is { } reason)
            Log.EndNotDelivered(_logger, header.MsgId, state.ToString(), check.Address, reason);
    }

    /// <summary>A chaos test moves only the brokers' clock, so that its messages would never grow old here.</summary>
    private bool IsYoung(RocketMQReceivedMessage half) =>
        _options.MinRollbackAge > TimeSpan.Zero && _client.Scope is null
        && _client.Time.GetUtcNow() - half.BornAt < _options.MinRollbackAge;

    /// <summary>
    /// Returns null when the broker confirmed the end, otherwise the reason. Apache's client requests no response; brokers send one on
    /// request, except for the state Unknown.
    /// </summary>
    private async ValueTask<string?> SendEndAsync(
        string address, ExtFields fields, TransactionState state, CancellationToken cancellationToken)
    {
        try
        {
            var request = _client.Connection.Request(RequestCode.EndTransaction, fields);
            if (state == TransactionState.Unknown)
            {
                await _client.Connection.TellExactlyAsync(address, request, cancellationToken).ConfigureAwait(false);
                return null;
            }

            var answer = await _client.Connection
                .AskExactlyAsync(address, request, _client.Connection.Options.RequestTimeout, cancellationToken).ConfigureAwait(false);
            return answer.Code == ResponseCode.Success ? null : $"code {answer.Code}, {answer.Remark}";
        }
        catch (Exception e) when (Failures.IsTransport(e) || e is OperationCanceledException or ObjectDisposedException)
        {
            return e.Message;
        }
    }

    private async ValueTask<bool> IsProxyAsync(string address)
    {
        try
        {
            return await _client.Connection.Proxies.IsProxyAsync(address, CancellationToken.None).ConfigureAwait(false);
        }
        catch (ObjectDisposedException)
        {
            // The local part has run, so its caller needs a result.
            return true;
        }
    }

    /// <summary>Proxies and ACL 2.0 need the topic.</summary>
    private static ExtFields FieldsOf(EndTransactionRequestHeader header, string topic, string? brokerName)
    {
        var fields = header.ToExtFields().For(brokerName);
        fields.Add("topic", topic);
        return fields;
    }

    private void Observe(TransactionEndObservation end)
    {
        foreach (var observer in _observers.Always) observer.EndingTransaction(end);
    }

    private static int FlagOf(TransactionState state) => state switch
    {
        TransactionState.Commit => MessageSysFlag.TransactionCommit,
        TransactionState.Rollback => MessageSysFlag.TransactionRollback,
        _ => MessageSysFlag.TransactionNot,
    };
}
