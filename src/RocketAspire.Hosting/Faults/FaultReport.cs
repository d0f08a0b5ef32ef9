using System.Globalization;
using System.Text.Json;
using RocketAspire.Hosting.Nodes;

namespace RocketAspire.Hosting.Faults;

/// <summary>Reads the answer of a broker's fault control: <c>{"ok":true,"peers":{…},"disk":{…},"clock":{…}}</c>.</summary>
internal static class FaultReport
{
    /// <param name="nodeOf">The name of a peer's node.</param>
    /// <param name="elects">Whether the broker's group elects its leader.</param>
    public static FaultsInForce Read(string answer, Func<string, string> nodeOf, bool elects)
    {
        using var document = JsonDocument.Parse(answer);
        var root = document.RootElement;
        List<string> isolations = [];
        List<string> network = [];
        HashSet<string> lostPeers = [];
        foreach (var peer in root.GetProperty("peers").EnumerateObject())
        {
            var peerText = peer.Name switch
            {
                NodeFaults.AllPeers => "its group",
                NodeFaults.NameServers => "the name servers",
                var other => nodeOf(other),
            };
            network.AddRange(Network(peer.Value, peerText));
            if (Isolation(peer.Value, peerText) is not { } isolation) continue;
            isolations.Add(isolation);
            lostPeers.Add(peer.Name);
        }

        List<string> clauses = [];
        AddClauses(clauses, [.. isolations, .. network], "Heal");
        AddClauses(clauses, Disk(root.GetProperty("disk")), "Heal disk");
        AddClauses(clauses, Clock(root.GetProperty("clock")), "Clock right");
        if (root.TryGetProperty("messages", out var shares)) AddClauses(clauses, Messages(shares), "Heal messages");
        if (clauses.Count == 0) return FaultsInForce.None;

        // A leader that lacks one follower still stores messages, and so does a master that lacks only its slaves.
        var lacksGroup = lostPeers.Contains(NodeFaults.AllPeers);
        var lacksNameServers = lostPeers.Contains(NodeFaults.NameServers);
        return new(string.Join("; ", clauses))
        {
            IsIsolated = lostPeers.Count > 0,
            IsCutOff = lacksGroup && (elects || lacksNameServers),
            HasFullDisk = root.GetProperty("disk").GetProperty("full").GetBoolean(),
        };
    }

    /// <param name="command">The command that ends these faults.</param>
    private static void AddClauses(List<string> clauses, IEnumerable<string> faults, string command)
    {
        var countBefore = clauses.Count;
        clauses.AddRange(faults);
        if (clauses.Count > countBefore) clauses[^1] += $" ({command} ends it)";
    }

    private static IEnumerable<string> Clock(JsonElement clock)
    {
        var offset = clock.GetProperty("offsetMs").GetInt64();
        if (offset != 0) yield return $"its clock is {Seconds(Math.Abs(offset))} s {(offset > 0 ? "ahead" : "behind")}";
    }

    private static string? Isolation(JsonElement faults, string peer) => faults.GetProperty("isolated").GetString() switch
    {
        "both" => $"isolated from {peer}",
        "in" => $"hears nothing from {peer}",
        "out" => $"is not heard by {peer}",
        _ => null,
    };

    private static IEnumerable<string> Network(JsonElement faults, string peer)
    {
        if (faults.GetProperty("refused").GetBoolean()) yield return $"refuses connections with {peer}";
        if (faults.GetProperty("delayMs").GetInt32() is > 0 and var delay)
            yield return string.Create(CultureInfo.InvariantCulture, $"what it sends to {peer} arrives {delay} ms later");
        if (faults.GetProperty("dropPercent").GetDouble() is > 0 and var lost)
            yield return string.Create(CultureInfo.InvariantCulture, $"{lost} % of what it sends to {peer} is lost");
        if (faults.GetProperty("duplicatePercent").GetDouble() is > 0 and var twice)
            yield return string.Create(CultureInfo.InvariantCulture, $"{twice} % of what it sends to {peer} arrives twice");
    }

    private static IEnumerable<string> Disk(JsonElement disk)
    {
        if (disk.GetProperty("slowMs").GetInt32() is > 0 and var slow)
            yield return string.Create(CultureInfo.InvariantCulture, $"each flush to disk takes {slow} ms longer");
        if (disk.GetProperty("full").GetBoolean()) yield return "its disk is full";
        if (disk.GetProperty("failFlush").GetBoolean()) yield return "each flush to disk fails, and the node then needs a restart";
    }

    private static IEnumerable<string> Messages(JsonElement shares)
    {
        if (shares.GetProperty("duplicatePercent").GetDouble() is > 0 and var twice)
            yield return string.Create(CultureInfo.InvariantCulture, $"consumers get {twice} % of its messages again");
        if (shares.GetProperty("reorderPercent").GetDouble() is > 0 and var late)
            yield return string.Create(CultureInfo.InvariantCulture, $"consumers get {late} % of its messages late");
    }

    private static string Seconds(long milliseconds) => (milliseconds / 1000.0).ToString("0.###", CultureInfo.InvariantCulture);
}
