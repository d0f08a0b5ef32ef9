using RocketAspire.Console.Cluster;

namespace RocketAspire.Console.Components.Parts;

public readonly record struct Bounds(double X, double Y, double Width, double Height)
{
    public double Middle => X + (Width / 2);

    public double Bottom => Y + Height;
}

/// <summary>
/// Places name servers at the top and broker groups below: a master above its slaves, and nodes that elect as equals. No change of a role
/// or of a node's health moves a box.
/// </summary>
public sealed class TopologyLayout
{
    public const double NodeWidth = 256;
    public const double NodeHeight = 98;
    private const double Gap = 16;
    private const double LinkHeight = 44;
    private const double ServerWidth = 176;
    private const double ServerHeight = 44;
    private const double TitleHeight = 38;

    public TopologyLayout(IReadOnlyList<NameServerState> nameServers, IReadOnlyList<BrokerGroupState> groups, bool narrow)
    {
        // A single group has room for its replicas side by side.
        var replicaColumns = !narrow && groups is [var single] ? Math.Clamp(single.Nodes.Count - Heads(single), 1, 3) : 1;
        var columns = narrow ? 1 : Math.Clamp(groups.Count, 1, 3);
        var groupWidth = (replicaColumns * (NodeWidth + Gap)) + Gap;
        Width = Math.Max((columns * (groupWidth + Gap)) - Gap, narrow ? 0 : 2 * (ServerWidth + Gap));
        var top = PlaceServers(nameServers, narrow) + 40;
        foreach (var row in groups.Chunk(columns))
        {
            var height = row.Max(group => HeightOf(group, replicaColumns));
            var left = (Width - ((row.Length * (groupWidth + Gap)) - Gap)) / 2;
            foreach (var (group, i) in row.Select(static (group, i) => (group, i)))
            {
                var box = new Bounds(left + (i * (groupWidth + Gap)), top, groupWidth, height);
                Groups.Add((group, box));
                PlaceNodes(group, box, replicaColumns);
            }

            top += height + Gap;
        }

        Height = top - Gap + 4;
    }

    public double Width { get; }

    public double Height { get; }

    public List<(NameServerState Server, Bounds Bounds)> Servers { get; } = [];

    public List<(BrokerGroupState Group, Bounds Bounds)> Groups { get; } = [];

    public List<(BrokerGroupState Group, BrokerState Node, Bounds Bounds)> Nodes { get; } = [];

    private double PlaceServers(IReadOnlyList<NameServerState> nameServers, bool narrow)
    {
        var width = narrow ? (Width - Gap) / 2 : ServerWidth;
        var perRow = Math.Max(1, (int)((Width + Gap) / (width + Gap)));
        var top = 4.0;
        foreach (var row in nameServers.Chunk(perRow))
        {
            var left = (Width - ((row.Length * (width + Gap)) - Gap)) / 2;
            for (var i = 0; i < row.Length; i++) Servers.Add((row[i], new Bounds(left + (i * (width + Gap)), top, width, ServerHeight)));
            top += ServerHeight + Gap;
        }

        return top - Gap;
    }

    /// <summary>How many nodes stand above the others.</summary>
    private static int Heads(BrokerGroupState group) => group.Elects ? 0 : 1;

    /// <summary>The distance from one row of a group to the next. Slaves need room for their links.</summary>
    private static double RowHeight(BrokerGroupState group) => NodeHeight + (group.Elects ? Gap : LinkHeight);

    private static List<BrokerState[]> RowsOf(BrokerGroupState group, int replicaColumns) =>
        [.. group.Nodes.Take(Heads(group)).Chunk(1), .. group.Nodes.Skip(Heads(group)).Chunk(replicaColumns)];

    private static double HeightOf(BrokerGroupState group, int replicaColumns) =>
        TitleHeight + NodeHeight + ((RowsOf(group, replicaColumns).Count - 1) * RowHeight(group)) + Gap;

    private void PlaceNodes(BrokerGroupState group, Bounds box, int replicaColumns)
    {
        foreach (var (index, row) in RowsOf(group, replicaColumns).Index())
        {
            var top = box.Y + TitleHeight + (index * RowHeight(group));
            var left = box.Middle - (((row.Length * (NodeWidth + Gap)) - Gap) / 2);
            foreach (var (column, node) in row.Index())
                Nodes.Add((group, node, new Bounds(left + (column * (NodeWidth + Gap)), top, NodeWidth, NodeHeight)));
        }
    }
}
