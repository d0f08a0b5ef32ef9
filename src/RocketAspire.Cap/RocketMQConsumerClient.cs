using System.Collections.Concurrent;
using System.Text.Json;
using DotNetCore.CAP;
using DotNetCore.CAP.Messages;
using DotNetCore.CAP.Transport;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using RocketAspire.Client;
using RocketAspire.Client.Common;
using RocketAspire.Client.Liveness;
using RocketAspire.Remoting;

namespace RocketAspire.Cap;

/// <summary>
/// Consumes the topics of one CAP group, with a RocketMQ consumer for each. CAP stores a message before it commits it, and rejects it when
/// its storage fails.
/// </summary>
/// <remarks>
/// A message is consumed when CAP has committed it within its callback and hasn't begun to stop. Otherwise it comes again, so a handler
/// that finishes while its application stops gets its message twice.
/// </remarks>
internal sealed class RocketMQConsumerClient(
    string group, byte limit, IServiceProvider services, CancellationToken applicationStopped) : IConsumerClient
{
    // CAP's limit applies to all topics of the group together; 0 means one message after the other.
    private readonly int _concurrency = Math.Max(limit, (byte)1);
    private readonly SemaphoreSlim _places = new(Math.Max(limit, (byte)1));
    private readonly RocketMQCapOptions _options = services.GetRequiredService<IOptions<RocketMQCapOptions>>().Value;
    private readonly ILoggerFactory _logs = services.GetRequiredService<ILoggerFactory>();
    private readonly ConcurrentQueue<(string Group, RocketMQConsumer Consumer)> _consumers = [];
    private readonly ConcurrentDictionary<string, Exception> _joinFailures = new(StringComparer.Ordinal);
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _stopping = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly IBootstrapper _cap = services.GetRequiredService<IBootstrapper>();
    private readonly ILogger _logger = services.GetRequiredService<ILogger<RocketMQConsumerClient>>();

    // CAP's names by their topics.
    private readonly Dictionary<string, string> _names = new(StringComparer.Ordinal);

    private readonly Lock _gate = new();
    private RocketMQClient? _client;

    public BrokerAddress BrokerAddress => new("RocketMQ", _options.ConnectionString);

    public Func<TransportMessage, object?, Task>? OnMessageCallback { get; set; }

    public Action<LogMessageEventArgs>? OnLogCallback { get; set; }

    public Task Ended => _ended.Task;

    /// <summary>The running consumers, by the names that <see cref="RocketMQCapOptions.GroupName"/> gave their groups.</summary>
    public IEnumerable<(string Group, RocketMQConsumer Consumer)> Joined => _consumers;

    public Exception? JoinFailureOf(string consumerGroup) => _joinFailures.GetValueOrDefault(consumerGroup);

    public Task SubscribeAsync(IEnumerable<string> topics)
    {
        foreach (var name in topics) _names[_options.TopicName(name)] = name;
        return Task.CompletedTask;
    }

    /// <summary>Joins the consumer groups as soon as the cluster is available, and consumes until CAP stops.</summary>
    /// <param name="timeout">Not needed: messages arrive by themselves.</param>
    /// <param name="cancellationToken">CAP stops, or starts all clients again.</param>
    public async Task ListeningAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        // After CAP has started its clients again, it no longer ends them with the application.
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, applicationStopped);
        var groups = _names.Keys.GroupBy(topic => _options.GroupName(group, topic), StringComparer.Ordinal).ToList();
        await InSequenceAsync(groups.Select(shared => JoinAsync(shared.Key, [.. shared], stop.Token))).ConfigureAwait(false);
        await _stopping.Task.WaitAsync(stop.Token).ConfigureAwait(false);
    }

    public Task CommitAsync(object? sender)
    {
        ((Verdict)sender!).IsCommitted = true;
        return Task.CompletedTask;
    }

    /// <summary>A message that isn't committed comes again.</summary>
    public Task RejectAsync(object? sender) => Task.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        _stopping.TrySetResult();
        try
        {
            await Task.WhenAll(_consumers.Select(static one => one.Consumer.DisposeAsync().AsTask())).ConfigureAwait(false);
            if (_client is not null) await _client.DisposeAsync().ConfigureAwait(false);
        }
        finally
        {
            _ended.TrySetResult();
        }
    }

    /// <param name="steps">Starts each step when it is enumerated.</param>
    private async Task InSequenceAsync(IEnumerable<Task> steps)
    {
        var sequence = new StartSequence();
        foreach (var step in steps)
        {
            var timeout = _client?.Connection.Options.RequestTimeout ?? TimeSpan.Zero;
            await sequence.AddAsync(step, timeout, CancellationToken.None).ConfigureAwait(false);
        }

        await sequence.EndAsync(CancellationToken.None).ConfigureAwait(false);
    }

    private async Task JoinAsync(string consumerGroup, string[] topics, CancellationToken cancellationToken)
    {
        var consumer = await JoinRetries.RunAsync(consumerGroup, AttemptAsync, Retries, SystemClock.Current, _logger, cancellationToken)
            .ConfigureAwait(false);
        _consumers.Enqueue((consumerGroup, consumer));

        async ValueTask<RocketMQConsumer> AttemptAsync()
        {
            var options = OptionsOf(consumerGroup, topics);
            var setup = services.GetRequiredService<TopicSetup>();
            if (_options.CreateTopics)
            {
                await InSequenceAsync(topics.Select(topic => setup.CreateAsync(options.Namespace, topic, cancellationToken)))
                    .ConfigureAwait(false);
            }

            return await RocketMQConsumer.StartAsync(
                options,
                (message, token) => HandleAsync(message, _names[message.Topic], token),
                cancellationToken).ConfigureAwait(false);
        }

        bool Retries(Exception failure)
        {
            _joinFailures[consumerGroup] = failure;
            return !cancellationToken.IsCancellationRequested;
        }
    }

    private RocketMQConsumerOptions OptionsOf(string consumerGroup, string[] topics)
    {
        var made = _options.Apply(new RocketMQConsumerOptions
        {
            Group = consumerGroup,
            Subscriptions = [.. topics.Select(static topic => (TopicSubscription)topic)],
            Concurrency = _concurrency,
            // CAP rejects messages only while its storage fails, which must not make them dead letters.
            MaxReconsumeTimes = int.MaxValue,
            LoggerFactory = _logs,
        });
        made = CapKeys.Configure(services, CapKeys.Consumer, made, _options.ConfigureConsumer);
        lock (_gate) return made with { Client = _client ??= made.CreateClient() };
    }

    private async ValueTask<ConsumeResult> HandleAsync(RocketMQReceivedMessage message, string name, CancellationToken cancellationToken)
    {
        TransportMessage received;
        try
        {
            received = CapMessages.Read(message, name, group);
        }
        catch (Exception e) when (e is InvalidDataException or JsonException)
        {
            Log.MessageUnreadable(_logger, message, group, e);
            return ConsumeResult.DeadLetterBecause($"CAP can't read the message: {e.Message}");
        }

        foreach (var (header, value) in _options.CustomHeadersBuilder?.Invoke(message, services) ?? []) received.Headers[header] = value;
        return await PassToCapAsync(received, cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask<ConsumeResult> PassToCapAsync(TransportMessage message, CancellationToken cancellationToken)
    {
        using var turn = await SemaphoreTurn.TakeAsync(_places, cancellationToken).ConfigureAwait(false);
        var verdict = new Verdict();
        if (_cap.IsStarted) await OnMessageCallback!(message, verdict).WaitAsync(cancellationToken).ConfigureAwait(false);
        if (_cap.IsStarted) return verdict.IsCommitted ? ConsumeResult.Success : ConsumeResult.RetryLater;

        // While CAP stops, it also commits messages whose handlers it has cancelled. In the retry topic, later events of the same key
        // would overtake the message.
        _stopping.TrySetResult();
        return ConsumeResult.Unfinished;
    }

    /// <summary>What CAP decides about a message before its callback returns.</summary>
    private sealed class Verdict
    {
        public bool IsCommitted { get; set; }
    }
}
