namespace RocketAspire.Console.Cluster;

/// <param name="Group">Empty for a name server.</param>
public sealed record ExpectedNode(string Name, string Group, string Address)
{
    /// <summary>Reads <c>NAME,GROUP,ADDRESS;…</c>, as the AppHost writes it.</summary>
    public static IReadOnlyList<ExpectedNode> ParseAll(string? text) =>
    [
        .. from node in (text ?? "").Split(';')
           let parts = node.Split(',')
           where parts.Length == 3
           select new ExpectedNode(parts[0], parts[1], parts[2]),
    ];
}
