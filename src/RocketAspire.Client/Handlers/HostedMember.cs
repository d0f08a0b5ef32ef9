using Microsoft.Extensions.Logging;
using RocketAspire.Client.Consuming;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Client.Handlers;

/// <summary>One member of a consumer group, which passes each message to the handler of its topic and tag.</summary>
/// <param name="stopping">The application's token, which handlers and their services may observe before the consumer stops.</param>
internal sealed class HostedMember(
    RocketMQConsumerOptions options, List<RegisteredHandler> handlers, ILogger logger, CancellationToken stopping) : IHandlerRoutes
{
    // Senders may use any number of tags.
    private const int MostLoggedTags = 100;

    private readonly Lock _gate = new();
    private readonly HashSet<(string Topic, string Tag)> _skipped = [];

    // Replaced whole, because deliveries read it without the lock.
    private volatile Target[] _targets =
    [
        .. from handler in handlers
           let own = handler.Options with { ConsumeBatchSize = handler.Call.Type.TakesBatches ? handler.Options.ConsumeBatchSize : 1 }
           from route in handler.Routes
           select new Target(route, handler, own),
    ];

    public RocketMQConsumerOptions Options => options;

    public int SmallestBatch => _targets.Min(static target => target.Options.ConsumeBatchSize);

    /// <summary>The connection whose health check reports this member.</summary>
    public string ConnectionName => (handlers.Find(static one => !one.Settings.DisableHealthChecks) ?? handlers[0]).Call.Settings.Name;

    public ValueTask<RocketMQConsumer> StartAsync(bool isPaused, CancellationToken cancellationToken)
    {
        var routed = options with { StartPaused = isPaused, Routes = this };
        return handlers.Exists(static one => one.Call.Type.TakesBatches)
            ? RocketMQConsumer.StartBatchAsync(routed, HandleAsync, cancellationToken)
            : RocketMQConsumer.StartAsync(routed, (message, token) => HandleAsync([message], token), cancellationToken);
    }

    public RocketMQConsumerOptions? OptionsOf(RocketMQReceivedMessage message) => Find(message)?.Options;

    public bool Skips(RocketMQReceivedMessage message)
    {
        if (message.Tag is not { } tag || Find(message) is not null) return false;
        lock (_gate)
        {
            if (_skipped.Count < MostLoggedTags && _skipped.Add((message.Topic, tag)))
                Log.TagSkipped(logger, options.Group, message.Topic, tag);
        }

        return true;
    }

    /// <summary>A member's only handler also gets what the application subscribes to later.</summary>
    public void Subscribing(TopicSubscription subscription)
    {
        var route = new Route(subscription, options.Namespace);
        lock (_gate)
        {
            var known = _targets.Select(static target => target.Route).Where(one => one.Topic == route.Topic).ToList();
            if (route.Tags.DefaultIfEmpty().All(tag => known.Exists(one => one.HasTag(tag)))) return;
            _targets = handlers.Count == 1
                ? [.. _targets, _targets[0] with { Route = route }]
                : throw new InvalidOperationException(
                    $"consumer {options.Group} has several handlers, and none for some messages of {route}: "
                    + "add one with AddRocketMQConsumer");
        }
    }

    private Target? Find(RocketMQReceivedMessage message)
    {
        foreach (var target in _targets)
        {
            if (target.Route.Matches(message)) return target;
        }

        return PopTopics.IsRetry(message.Topic) ? FindByTag(message.Tag) : message.Tag is null ? FindByTopic(message.Topic) : null;
    }

    /// <summary>A handler that subscribes to the whole topic also gets what was sent before its type had a tag.</summary>
    private Target? FindByTopic(string topic) =>
        _targets.Where(one => one.Route.HasTopic(topic)).ToList() is [var only]
        && only.Handler.Subscriptions.Any(one => new Route(one, options.Namespace) is { Tags: [] } all && all.HasTopic(topic))
            ? only
            : null;

    /// <summary>A message that an operator has sent straight to the retry topic names no other topic.</summary>
    private Target? FindByTag(string? tag) => handlers.Count == 1 ? _targets[0]
        : _targets.Where(one => one.Route.HasTag(tag)).DistinctBy(static one => one.Handler).ToList() is [var only] ? only : null;

    private async ValueTask<ConsumeResult> HandleAsync(IReadOnlyList<RocketMQReceivedMessage> messages, CancellationToken cancellationToken)
    {
        var first = messages[0];
        if (Find(first) is not { } target)
        {
            Log.NoHandler(logger, options.Group, first.MessageId, first.Topic, first.Tag);
            return ConsumeResult.RetryBecause($"the group has no handler for the topic {first.Topic} and the tag {first.Tag ?? "(none)"}");
        }

        try
        {
            return await target.Handler.HandleAsync(messages, cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            Log.HandlerStopped(logger, first.MessageId, first.Queue);
            return ConsumeResult.Unfinished;
        }
    }

    private sealed record Target(Route Route, RegisteredHandler Handler, RocketMQConsumerOptions Options);
}
