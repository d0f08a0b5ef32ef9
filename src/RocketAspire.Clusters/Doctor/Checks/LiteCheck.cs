using RocketAspire.Client;
using RocketAspire.Operations;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Clusters.Doctor.Checks;

/// <summary>Checks that the brokers of a Lite topic deliver its messages. Only a fault is a finding.</summary>
internal static class LiteCheck
{
    private const string Name = "lite";

    public static IEnumerable<DoctorFinding> Examine(ClusterFacts facts) =>
        from broker in facts.Brokers
        where broker.LiteTopics.Count > 0
        let refusal = WhyNot(broker)
        where refusal is not null
        select DoctorFinding.Fail(
            Name, $"{broker.Name} delivers no message of the Lite topics in {string.Join(", ", broker.LiteTopics)}", refusal.Message);

    /// <summary>Returns the topics of the kind Lite. It reads the large table only of a broker that would not deliver them.</summary>
    public static async Task<IReadOnlyList<string>> TopicsAsync(
        RocketMQConnection connection, BrokerFacts broker, CancellationToken cancellationToken)
    {
        if (WhyNot(broker) is null) return [];
        var request = RemotingCommand.CreateRequest(RequestCode.GetAllTopicConfig);
        var answer = await connection.DemandAsync(broker.Node.Address, request, cancellationToken).ConfigureAwait(false);
        var topics = TopicConfigAndVersion.Decode(answer.Body.Span).TopicConfigTable.Values;
        return [.. topics.Where(LiteBrokers.IsLite).Select(static topic => topic.TopicName).Order(StringComparer.Ordinal)];
    }

    private static OperationException? WhyNot(BrokerFacts broker) =>
        broker.InForce is { } settings && broker.Runtime.Release?.HasLiteTopics == true
            ? LiteBrokers.WhyNot(broker.Name, settings.Get)
            : null;
}
