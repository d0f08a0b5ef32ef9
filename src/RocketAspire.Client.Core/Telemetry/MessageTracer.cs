using System.Globalization;
using System.Text;
using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;
using RocketAspire.Client.Messages;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Client.Telemetry;

/// <summary>
/// Records RocketMQ's message trace: the history of each message goes to a trace topic, which the dashboard and mqadmin
/// read. Entries are sent in the background. When more than a thousand entries wait, new ones are dropped and counted, so that traces never
/// delay messages.
/// </summary>
/// <remarks>
/// Format:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/client/src/main/java/org/apache/rocketmq/client/trace/TraceDataEncoder.java
/// </remarks>
internal sealed class MessageTracer : IClientObserver, IAsyncDisposable
{
    private const string Work = "sending message traces";
    private const char Content = '\u0001';
    private const char Field = '\u0002';
    private const int MaxWaiting = 1024;
    private const int MaxBatch = 100;
    private const int MaxBytes = 128_000;
    private const string DefaultRegion = "DefaultRegion";
    private const string CloudTopicPrefix = "rmq_sys_TRACE_DATA_";
    private static readonly TimeSpan BatchDelay = TimeSpan.FromMilliseconds(500);

    /// <summary>Long enough for a busy broker, and short enough for the application's stop.</summary>
    private static readonly TimeSpan SendLimit = TimeSpan.FromSeconds(5);
    private static int _count;

    private readonly RocketMQClient _client;
    private readonly Channel<Entry> _entries = Channel.CreateBounded<Entry>(new BoundedChannelOptions(MaxWaiting) { SingleReader = true });
    private readonly ILogger _logger;
    private readonly FailureLog _failures;
    private readonly RocketMQEndpointOptions _options;
    private readonly string _role;
    private readonly CancellationTokenSource _closing;
    private readonly Task _sending;
    private long _dropped;

    // What the cluster's last answer said. A client talks to one cluster, which lies in one region.
    private volatile string? _region;
    private volatile bool _isTurnedOff;

    /// <param name="role">PRODUCE or CONSUME.</param>
    public MessageTracer(RocketMQClient client, RocketMQEndpointOptions options, string role, ILogger logger)
    {
        (_client, _options, _role, _logger) = (client, options, role, logger);
        _failures = new FailureLog(client.Time, logger);
        _closing = new(Timeout.InfiniteTimeSpan, client.SystemTime);
        _sending = Task.Run(SendAllAsync);
    }

    private bool IsCloud => _options.AccessChannel == AccessChannel.Cloud;

    private string Region => _region ?? DefaultRegion;

    private string Topic => _options.TraceTopic ?? (IsCloud ? CloudTopicPrefix + Region : TopicNames.TraceTopic);

    public void BeforeSend(SendObservation send) => send.Items[this] = _client.Time.GetUtcNow().ToUnixTimeMilliseconds();

    public void AfterSend(SendObservation send)
    {
        if (send.Kind == SendKind.Oneway || send.Message.Messages.Count == 0) return;
        Learn(send.Region, send.TraceSwitch);
        var ids = send.Message.Id.Split(',');
        var began = send.Items.GetValueOrDefault(this) as long? ?? _client.Time.GetUtcNow().ToUnixTimeMilliseconds();
        var took = (long)send.Took.TotalMilliseconds;
        for (var i = 0; i < send.Message.Messages.Count; i++)
        {
            var message = send.Message.Messages[i];
            var type = send.Kind == SendKind.Transaction ? 1 : message.DelayLevel is not null ? 3 : 0;
            var keys = string.Join(MessageProperties.KeySeparator, message.Keys);
            var stored = send.Result?.OffsetMessageId.Split(',').ElementAtOrDefault(i) ?? "";
            Add(
                Line(
                    "Pub",
                    began,
                    Region,
                    Name(send.Group),
                    Name(send.Message.Topic),
                    ids[Math.Min(i, ids.Length - 1)],
                    message.Tag ?? "",
                    keys,
                    send.BrokerAddress ?? "",
                    message.Body.Length,
                    took,
                    type,
                    stored,
                    Java(send.Result is not null)
                ),
                ids[Math.Min(i, ids.Length - 1)],
                message.Keys
            );
        }
    }

    public void BeforeDelivery(DeliveryObservation delivery)
    {
        var request = Guid.NewGuid().ToString("N").ToUpperInvariant();
        delivery.Items[this] = request;
        var now = _client.Time.GetUtcNow().ToUnixTimeMilliseconds();
        foreach (var message in delivery.Messages)
        {
            Learn(message.Property(MessageProperties.MsgRegion), message.Property(MessageProperties.TraceSwitch));
            // Apache's reader requires a field after the number of retries, and Java drops empty fields at the end of a line.
            var keys = message.Keys.Count > 0 ? string.Join(MessageProperties.KeySeparator, message.Keys) : "null";
            Add(
                Line("SubBefore", now, Region, Name(delivery.Group), request, message.MessageId, message.ReconsumeTimes, keys),
                message.MessageId,
                message.Keys
            );
        }
    }

    public void AfterDelivery(DeliveryObservation delivery)
    {
        var request = delivery.Items.GetValueOrDefault(this) as string ?? "";
        var now = _client.Time.GetUtcNow().ToUnixTimeMilliseconds();
        // Java's ConsumeReturnType: success, timeout, exception, null, failed.
        var code = delivery.Error is not null ? 2 : delivery.Result.Action == ConsumeAction.Success ? 0 : 4;
        foreach (var message in delivery.Messages)
        {
            var keys = string.Join(MessageProperties.KeySeparator, message.Keys);
            object[] fields = ["SubAfter", request, message.MessageId, (long)delivery.Took.TotalMilliseconds, Java(code == 0), keys, code];
            Add(IsCloud ? Line(fields) : Line([.. fields, now, delivery.Group]), message.MessageId, message.Keys);
        }
    }

    public void EndingTransaction(TransactionEndObservation end)
    {
        var now = _client.Time.GetUtcNow().ToUnixTimeMilliseconds();
        var keys = string.Join(MessageProperties.KeySeparator, end.Keys);
        var state = end.State switch
        {
            TransactionState.Commit => "COMMIT_MESSAGE",
            TransactionState.Rollback => "ROLLBACK_MESSAGE",
            _ => "UNKNOW",
        };
        // 2 is Java's Trans_msg_Commit, which Apache's client writes for every state.
        Add(
            Line(
                "EndTransaction",
                now,
                Region,
                Name(end.Group),
                Name(end.Topic),
                end.MessageId,
                end.Tag ?? "",
                keys,
                end.BrokerAddress,
                2,
                end.TransactionId ?? "",
                state,
                Java(end.FromCheck)
            ),
            end.MessageId,
            end.Keys
        );
    }

    public async ValueTask DisposeAsync()
    {
        _entries.Writer.TryComplete();
        _closing.CancelAfter(SendLimit);
        await _sending.ConfigureAwait(false);
        _closing.Dispose();
        if (_dropped > 0) Log.TraceDropped(_logger, _dropped);
    }

    private static string Java(bool value) => value ? "true" : "false";

    private static string Line(params ReadOnlySpan<object> fields)
    {
        var text = new StringBuilder(256);
        for (var i = 0; i < fields.Length; i++)
        {
            if (i > 0) text.Append(Content);
            text.Append(CultureInfo.InvariantCulture, $"{fields[i]}");
        }

        return text.Append(Field).ToString();
    }

    private void Learn(string? region, string? traceSwitch)
    {
        if (region is not null) (_region, _isTurnedOff) = (region, traceSwitch == "false");
    }

    /// <summary>The cloud's console finds traces by names without the instance's namespace.</summary>
    private string Name(string wireName) => IsCloud ? Namespaces.Unwrap(_options.Namespace, wireName) : wireName;

    private void Add(string line, string id, IReadOnlyList<string> keys)
    {
        if (IsCloud && (_region is null || _isTurnedOff)) return;
        if (!_entries.Writer.TryWrite(new Entry(line, [id, .. keys]))) Interlocked.Increment(ref _dropped);
    }

    private async Task SendAllAsync()
    {
        // The producer has its own group and doesn't trace its messages.
        var options = new RocketMQProducerOptions
        {
            Group = $"_INNER_TRACE_PRODUCER-{_options.Group}-{_role}-{Interlocked.Increment(ref _count)}",
            Client = _client,
            Namespace = _options.TraceTopic is null ? null : _options.Namespace,
            DisableTracing = true,
            DisableMetrics = true,
            SendTimeout = SendLimit,
            ThrowIfUnacknowledged = false,
            StopGrace = TimeSpan.FromSeconds(1),
        };
        var producer = await RocketMQProducer.StartAsync(options).ConfigureAwait(false);
        await using (producer.ConfigureAwait(false))
        {
            while (await _entries.Reader.WaitToReadAsync().ConfigureAwait(false) && !_closing.IsCancellationRequested)
            {
                if (!_entries.Reader.Completion.IsCompleted) await WaitForBatchAsync().ConfigureAwait(false);
                await SendBatchAsync(producer).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Waits for more entries to send together, unless the tracer is closing.</summary>
    private async Task WaitForBatchAsync() =>
        await Task.WhenAny(
                _entries.Reader.Completion,
                Task.Delay(_entries.Reader.Count >= MaxBatch ? TimeSpan.Zero : BatchDelay, _client.Time, _closing.Token)
            )
            .ConfigureAwait(false);

    private async Task SendBatchAsync(RocketMQProducer producer)
    {
        var body = new StringBuilder();
        var keys = new HashSet<string>(StringComparer.Ordinal);
        var messages = 0;
        while (messages < MaxBatch && body.Length < MaxBytes / 2 && _entries.Reader.TryRead(out var entry))
        {
            body.Append(entry.Line);
            keys.UnionWith(entry.Keys);
            messages++;
        }

        if (messages == 0) return;
        try
        {
            await producer
                .SendAsync(
                    new RocketMQMessage(Topic, Encoding.UTF8.GetBytes(body.ToString())) { Keys = [.. keys] },
                    _closing.Token
                )
                .ConfigureAwait(false);
            _failures.Ended(Work);
        }
        catch (Exception e) when (Failures.IsCluster(e) || e is OperationCanceledException or ArgumentException)
        {
            Interlocked.Add(ref _dropped, messages);
            _failures.Warn(Work, e);
        }
    }

    private sealed record Entry(string Line, IReadOnlyList<string> Keys);
}
