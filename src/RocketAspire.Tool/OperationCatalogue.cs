using RocketAspire.Tool.Moving;
using RocketAspire.Tool.Operations;

namespace RocketAspire.Tool;

/// <summary>All operations, in the order in which help texts show them.</summary>
internal static class OperationCatalogue
{
    public static IReadOnlyList<(string Noun, string Summary, IReadOnlyList<Operation> Operations)> Nouns { get; } =
    [
        ("topic", "Topics: list, create, change, delete", TopicOperations.Operations),
        ("group", "Consumer groups: backlog, clients, settings", [.. GroupOperations.Operations, .. LagOperations.Operations]),
        ("offset", "Offsets of consumer groups: list, reset, copy", OffsetOperations.Operations),
        ("message", "Messages: send, follow, find, trace, resend, export, import, copy",
            [SendOperation.Instance, .. MessageOperations.Operations, .. ResendOperations.Operations, .. MoveOperations.Operations]),
        ("broker", "Brokers: state, settings, producers", BrokerOperations.Operations),
        ("name-server", "Name servers: state, settings, values", NameServerOperations.Operations),
        ("controller", "Controllers: state, settings, replicas and masters of broker groups",
            [.. ControllerOperations.Operations, .. ReplicaOperations.Operations]),
        ("account", "Accounts and their permissions", AccountOperations.Operations),
    ];

    public static IEnumerable<Operation> All => Nouns.SelectMany(static noun => noun.Operations);
}
