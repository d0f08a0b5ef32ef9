using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Broker.Clients;
using RocketAspire.Broker.Logs;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Filtering;
using RocketAspire.Protocol.Messages;
using RocketAspire.Store;

namespace RocketAspire.Broker.Filtering;

/// <summary>Makes the filters of subscriptions. Parsed expressions are kept, since a pull may bring its own with it each time.</summary>
internal sealed class FilterFactory(ConsumerGroupTable consumers, LiveOptions liveOptions)
{
    private const int MaxKept = 1000;
    private const int MaxKeptLength = 64 * 1024;

    private readonly ConcurrentDictionary<string, (SqlExpression? Expression, string? Problem)> _parsed = new(StringComparer.Ordinal);

    internal ILogger Logger { get; init; } = NullLogger.Instance;

    public static string UnsupportedExpression(string expressionType) =>
        $"The broker does not support consumer to filter message by {expressionType}";

    /// <summary>Null when the expression can be evaluated; else the answer to a consumer that subscribes with it.</summary>
    public Refusal? Check(SubscriptionData subscription)
    {
        if (subscription.IsTagType) return null;
        if (!IsSupported(subscription)) return new(ResponseCode.SystemError, UnsupportedExpression(subscription.ExpressionType));
        return TryParse(subscription.SubString, out _, out var problem)
            ? null
            : new(ResponseCode.SubscriptionParseFailed, $"Invalid MessageSelector of topic {subscription.Topic}, {problem}");
    }

    /// <summary>The filter of a request that brings its expression with it; null lets everything pass.</summary>
    /// <returns>Null, or why this broker can't evaluate the expression.</returns>
    public Refusal? Make(string group, string topic, string? expression, string? expressionType, out IQueueFilter? filter)
    {
        filter = null;
        if (string.IsNullOrEmpty(expression)) return null;
        if (!SubscriptionData.TryBuild(topic, expression, expressionType, out var subscription))
            return new(ResponseCode.SubscriptionParseFailed, "parse the consumer's subscription failed");
        if (Check(subscription) is { } wrong) return wrong;
        filter = For(group, subscription);
        return null;
    }

    /// <summary>The filter of a subscription that <see cref="Check"/> let pass; null lets everything pass.</summary>
    public IQueueFilter? For(string group, SubscriptionData subscription)
    {
        if (subscription.ClassFilterMode) return null;
        if (liveOptions.Current.FilterSupportRetry && subscription.Topic.StartsWith(TopicNames.RetryPrefix, StringComparison.Ordinal))
            return new RetryFilter(topic => ExpressionOf(group, topic));

        if (subscription.IsTagType) return TagFilter.For(subscription);
        return TryParse(subscription.SubString, out var expression, out _) ? new SqlFilter(expression) : null;
    }

    private bool IsSupported(SubscriptionData subscription) =>
        subscription.ExpressionType == SubscriptionData.Sql92 && liveOptions.Current.EnablePropertyFilter;

    private SqlExpression? ExpressionOf(string group, string topic) =>
        consumers.FindSubscription(group, topic, out _) is { IsTagType: false } subscription
        && TryParse(subscription.SubString, out var expression, out _)
            ? expression
            : null;

    private bool TryParse(string text, [NotNullWhen(true)] out SqlExpression? expression, [NotNullWhen(false)] out string? problem)
    {
        if (!_parsed.TryGetValue(text, out var known))
        {
            SqlExpression.TryParse(text, liveOptions.Current.Rules.SqlOf, out known.Expression, out known.Problem, out var ignored);
            if (ignored is not null && text.Length <= MaxKeptLength) ReleaseLog.FilterCut(Logger, text, ignored);
            // A client that sends a new expression each time must not fill the memory.
            if (_parsed.Count >= MaxKept) _parsed.Clear();
            if (text.Length <= MaxKeptLength) _parsed[text] = known;
        }

        (expression, problem) = known;
        return expression is not null;
    }
}
