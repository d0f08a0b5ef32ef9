using System.Diagnostics;
using RocketAspire.Broker.Registration;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Stats;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Broker.Topics;

/// <summary>Checks and applies changes of topics, makes them durable, and registers them with the name servers before the answer.</summary>
internal sealed class TopicChanges(
    TopicConfigTable topics, ITableCommit commit, TopicRemover remover, NameServerRegistration registration, LiveOptions liveOptions,
    EventMetrics events)
{
    // Enough for any healthy name server. The topic is durable before this wait.
    private static readonly TimeSpan RegistrationWait = TimeSpan.FromSeconds(1);

    // Apache has no limit; a typing error must not create a million queue folders.
    private const int MaxQueueNums = 65_536;

    public async ValueTask<Refusal?> PutAsync(List<TopicConfig> configs, CancellationToken cancellationToken)
    {
        var began = Stopwatch.GetTimestamp();
        var refusal = await TryPutAsync(configs, cancellationToken).ConfigureAwait(false);
        events.TopicsPut(configs.Select(static config => config.TopicName), refusal is null, Stopwatch.GetElapsedTime(began));
        return refusal;
    }

    public async ValueTask<Refusal?> DeleteAsync(string topic, CancellationToken cancellationToken)
    {
        if (WhyNotDeletable(topic) is { } refusal) return refusal;
        // A slave drops the queues at its master's record in the log, so that both keep the same messages.
        if (liveOptions.IsSlave) return Refusal.DeletionLeftToMaster;
        if (await remover.RemoveAsync(topic, cancellationToken).ConfigureAwait(false) is { } remains) return remains;
        await registration.FlushAsync(RegistrationWait, cancellationToken).ConfigureAwait(false);
        return null;
    }

    /// <summary>Null when the topic may be deleted here. One that isn't there may be.</summary>
    public Refusal? WhyNotDeletable(string topic) =>
        liveOptions.IsSlave && !liveOptions.Current.Rules.SlaveAcceptsDeletions ? new(ResponseCode.SystemError, Refusal.SlaveRemark)
        : IsOfGroup(topic) ? null
        : Check(topic);

    /// <summary>The broker names a group's retries and dead letters itself, beyond the limits for other topics.</summary>
    private bool IsOfGroup(string topic) => ((string[])[TopicNames.RetryPrefix, TopicNames.DlqPrefix]).Any(prefix =>
        topic.StartsWith(prefix, StringComparison.Ordinal)
        && (topics.Find(topic) is not null || TopicNames.WhyInvalidGroup(topic[prefix.Length..]) is null));

    private async ValueTask<Refusal?> TryPutAsync(List<TopicConfig> configs, CancellationToken cancellationToken)
    {
        if (liveOptions.IsSlave) return new(ResponseCode.SystemError, Refusal.SlaveRemark);
        for (var i = 0; i < configs.Count; i++)
        {
            var config = configs[i];
            if (Check(config.TopicName) is { } refusal) return refusal;
            if (configs.Count > 1 && liveOptions.Current.Rules.DropsListWithUnchangedTopic && config.Equals(topics.Find(config.TopicName)))
                return null;
            if (config.ReadQueueNums is < 0 or > MaxQueueNums || config.WriteQueueNums is < 0 or > MaxQueueNums)
            {
                return new(
                    ResponseCode.SystemError,
                    $"topic {config.TopicName}: {config.ReadQueueNums} read and {config.WriteQueueNums} write queues are not within 0 to "
                        + $"{MaxQueueNums}"
                );
            }

            await remover.WaitAsync(config.TopicName, cancellationToken).ConfigureAwait(false);
            if (ChangeAttributes(config, out var changed) is { } wrong) return wrong;
            configs[i] = changed;
        }

        if (commit.Begin(out var ticket) is { } notHere) return notHere;
        if (topics.PutWithinLimit(configs) is { } full) return new(ResponseCode.SystemError, full);
        if (await commit.CommitAsync(ticket).ConfigureAwait(false) is { } failed) return failed;
        await registration.FlushAsync(RegistrationWait, cancellationToken).ConfigureAwait(false);
        return null;
    }

    /// <summary>Applies the requested changes, <c>+key</c> and <c>-key</c>, to the topic's current attributes.</summary>
    private Refusal? ChangeAttributes(TopicConfig asked, out TopicConfig changed)
    {
        changed = asked;
        var options = liveOptions.Current;
        var known = topics.Find(asked.TopicName);
        if (TopicAttributes.TryChange(known?.Attributes, asked.Attributes ?? [], known is null, out var attributes) is { } wrong)
            return new(ResponseCode.SystemError, wrong);
        if (attributes?.GetValueOrDefault(TopicAttributes.MessageType) == "MIXED" && !options.EnableMixedMessageType)
        {
            return new(
                options.Rules.MixedTypeCode, "message.type MIXED is not supported by this broker without enableMixedMessageType=true");
        }

        if (attributes is not null && WhyUnsupported(attributes, options) is { } why) return new(ResponseCode.SystemError, why);
        changed = asked with { Attributes = attributes };
        return null;
    }

    /// <summary>Unsupported attributes are refused and not ignored, because the topic would not behave as they promise.</summary>
    private static string? WhyUnsupported(SortedDictionary<string, string> attributes, BrokerOptions options)
    {
        if (attributes.GetValueOrDefault(TopicAttributes.QueueType) == "BatchCQ")
            return "queue.type BatchCQ is not supported by this broker";
        if (attributes.GetValueOrDefault(TopicAttributes.CleanupPolicy) == "COMPACTION")
            return "cleanup.policy COMPACTION is not supported by this broker";
        if (options.Rules.HasPrioritiesAndLiteTopics) return null;
        if (attributes.ContainsKey(TopicAttributes.LiteExpiration)) return "unsupported key: " + TopicAttributes.LiteExpiration;
        return attributes.GetValueOrDefault(TopicAttributes.MessageType) is TopicAttributes.PriorityType or TopicAttributes.LiteType
            ? $"value is not in set: RocketMQ {options.BehaveLike} has no message.type {attributes[TopicAttributes.MessageType]}"
            : null;
    }

    private Refusal? Check(string topic)
    {
        var code = liveOptions.Current.Rules.InvalidParameterCode;
        if (liveOptions.Current.Rules.WhyInvalidTopic(topic) is { } invalid) return new(code, invalid);
        return topics.IsSystem(topic) ? new(code, $"The topic[{topic}] is conflict with system topic.") : null;
    }
}
