using System.Text.RegularExpressions;
using RocketAspire.Client.Admin;
using RocketAspire.Client.Common;
using RocketAspire.Client.Routing;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client.Consuming;

/// <summary>
/// Refuses filters with <c>CONTAINS</c>, <c>STARTSWITH</c> or <c>ENDSWITH</c> at brokers before 5.1.3. These stop reading a filter at such
/// a word without an error, and the group then skips its messages.
/// </summary>
internal static partial class TextOperators
{
    /// <summary>Asks the topic's masters, or all masters while the topic doesn't exist. It passes over those that don't answer.</summary>
    /// <exception cref="RocketMQNotSupportedException">A broker doesn't know an operator of the filter.</exception>
    public static async Task DemandAsync(
        RocketMQClient client, string group, SubscriptionData subscription, RoutedQueues? queues, CancellationToken cancellationToken)
    {
        if (subscription.IsTagType || Words().Matches(subscription.SubString).FirstOrDefault(IsOperator) is not { } used) return;
        // The parentheses make the broker read to the end.
        var probe = new CheckClientBody(client.ClientId, group, subscription with { SubString = "(a CONTAINS 'b')" }).Encode();
        var connection = client.Connection;
        var brokers = queues?.Route.BrokerDatas ?? (await AllBrokers.AskAsync(connection, cancellationToken).ConfigureAwait(false)).Brokers;
        foreach (var broker in brokers ?? [])
        {
            if (broker.MasterAddress is not { } address || client.Heartbeats.HasJustTimedOut(address)) continue;
            try
            {
                var release = await connection.Features
                    .ReleaseAsync(address, new(subscription.Topic, broker.BrokerName, 0), connection.Options.RequestTimeout,
                        cancellationToken)
                    .ConfigureAwait(false);
                var answer = await connection
                    .AskAsync(address, new() { Code = RequestCode.CheckClientConfig, Body = probe }, cancellationToken)
                    .ConfigureAwait(false);
                if (release is not { HasPop: false } && answer.Code != ResponseCode.SubscriptionParseFailed) continue;
                throw new RocketMQNotSupportedException(
                    $"broker {broker.BrokerName} is older than RocketMQ 5.1.3 and would skip the messages that {used} selects",
                    "compare whole values with = or IN, or upgrade the brokers");
            }
            catch (Exception e) when (Failures.IsTransport(e))
            {
                // The other brokers probably run the same release.
            }
        }
    }

    private static bool IsOperator(Match word) => word.ValueSpan[0] != '\'';

    // A text in quotes, or an operator. Old brokers allow these words as names of properties, which no text follows.
    [GeneratedRegex(@"'[^']*'|\b(?:CONTAINS|STARTSWITH|ENDSWITH)(?=\s*')", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Words();
}
