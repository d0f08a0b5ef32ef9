namespace RocketAspire.Client.DependencyInjection;

/// <summary>
/// Refuses members of one group that can't be merged and would take each other's messages or transaction checks, because brokers treat all
/// members of a group as equal.
/// </summary>
internal sealed class MemberConflicts
{
    private const string OnlyOneInOrder = "only one is Orderly, so the other would break the order";

    private readonly Lock _gate = new();
    private readonly List<(string Call, RocketMQEndpointOptions Options, Delegate? Code)> _members = [];

    /// <summary>The last exception of <see cref="Add"/>.</summary>
    public Exception? Conflict { get; private set; }

    /// <param name="code">The function that made a producer's options. It makes equal checkers, also when they are new objects.</param>
    public void Add(string call, RocketMQEndpointOptions options, Delegate? code = null)
    {
        lock (_gate)
        {
            foreach (var earlier in _members.Where(member => ClusterIdentity.AreSameGroup(member.Options, options)))
            {
                if (code?.Equals(earlier.Code) == true) continue;
                if ((Problem(earlier.Options, options) ?? Problem(options, earlier.Options)) is not { } problem) continue;
                throw Conflict = new InvalidOperationException(
                    $"{earlier.Call} and {call} both join the group {options.Group}, but {problem}: give each a Group of its own");
            }

            _members.Add((call, options, code));
        }
    }

    private static bool DifferInOrder(bool? one, bool? other) => (one ?? false) != (other ?? false);

    private static string? Problem(RocketMQEndpointOptions first, RocketMQEndpointOptions second) => (first, second) switch
    {
        (RocketMQProducerOptions { TransactionChecker: { } one }, RocketMQProducerOptions { TransactionChecker: { } other })
            when !one.Equals(other) =>
            "each has its own TransactionChecker, and brokers ask any of them about each transaction",
        (RocketMQConsumerOptions one, RocketMQConsumerOptions other) when one.MessageModel != other.MessageModel =>
            "only one is Broadcasting, so the other would leave it a share of the queues",
        (RocketMQConsumerOptions { MessageModel: MessageModel.Clustering, Orderly: true } one, RocketMQConsumerOptions other)
            when other.Orderly != true || one.Pop != other.Pop =>
            "these repeated calls differ in Orderly or Pop, which would break the order",
        (RocketMQConsumerOptions one, RocketMQReceiverOptions other) when !Filters.AreSame(one.Subscriptions, other.Subscriptions) =>
            "their subscriptions differ, so each would take messages of the other",
        (RocketMQConsumerOptions { Pop: false }, RocketMQReceiverOptions) => "only the receiver pops, so they would disturb each other",
        (RocketMQConsumerOptions one, RocketMQReceiverOptions other) when DifferInOrder(one.Orderly, other.Orderly) => OnlyOneInOrder,
        (RocketMQReceiverOptions one, RocketMQReceiverOptions other)
            when DifferInOrder(one.Orderly, other.Orderly)
                && one.Subscriptions.Any(own => other.Subscriptions.Any(its => own.Topic == its.Topic)) =>
            OnlyOneInOrder,
        (RocketMQReceiverOptions one, RocketMQReceiverOptions other)
            when one.Subscriptions.Any(own => other.Subscriptions.Any(its => own.Topic == its.Topic && !Filters.AreSame([own], [its]))) =>
            "they filter a topic differently, so each would drop messages of the other",
        _ => null,
    };
}
