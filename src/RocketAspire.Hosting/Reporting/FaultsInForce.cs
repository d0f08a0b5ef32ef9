using System.Globalization;
using System.Text.Json;
using RocketAspire.Hosting.Faults;

namespace RocketAspire.Hosting.Reporting;

/// <summary>Describes the faults that are in force on a broker.</summary>
/// <param name="Text">One clause for each fault, with the command that ends it; null when there is no fault.</param>
/// <param name="IsIsolated">Whether a part of its group or the name servers can't reach it, or it can't reach them.</param>
internal sealed record FaultsInForce(string? Text, bool IsIsolated)
{
    public static FaultsInForce None { get; } = new(null, false);

    /// <summary>Whether the isolation concerns the whole group.</summary>
    public bool LacksGroup { get; private init; }

    public bool LacksNameServers { get; private init; }

    public bool HasFullDisk { get; private init; }

    /// <param name="answer">Of fault control: <c>{"ok":true,"peers":{…},"disk":{…},"clock":{…}}</c>.</param>
    /// <param name="nodeOf">The name of a peer's node.</param>
    public static FaultsInForce Read(string answer, Func<string, string> nodeOf)
    {
        using var document = JsonDocument.Parse(answer);
        var root = document.RootElement;
        var (apart, network) = (new List<string>(), new List<string>());
        foreach (var peer in root.GetProperty("peers").EnumerateObject())
        {
            var whom = peer.Name switch
            {
                NodeFaults.AllPeers => "its group",
                NodeFaults.NameServers => "the name servers",
                var other => nodeOf(other),
            };
            if (Isolation(peer.Value, whom) is { } isolation) apart.Add(isolation);
            network.AddRange(Network(peer.Value, whom));
        }

        List<string> clauses = [.. apart, .. network];
        if (clauses.Count > 0) clauses[^1] += " (Heal ends it)";
        var disk = Disk(root.GetProperty("disk")).ToList();
        if (disk.Count > 0) clauses.AddRange([.. disk[..^1], disk[^1] + " (Heal disk ends it)"]);
        if (root.GetProperty("clock").GetProperty("offsetMs").GetInt64() is not 0 and var offset)
            clauses.Add($"its clock is {Seconds(Math.Abs(offset))} s {(offset > 0 ? "ahead" : "behind")} (Clock right ends it)");
        var messages = root.TryGetProperty("messages", out var shares) ? Messages(shares).ToList() : [];
        if (messages.Count > 0) clauses.AddRange([.. messages[..^1], messages[^1] + " (Heal messages ends it)"]);
        if (clauses.Count == 0) return None;
        return new(string.Join("; ", clauses), apart.Count > 0)
        {
            LacksGroup = Lacks(NodeFaults.AllPeers),
            LacksNameServers = Lacks(NodeFaults.NameServers),
            HasFullDisk = root.GetProperty("disk").GetProperty("full").GetBoolean(),
        };

        bool Lacks(string peer) => root.GetProperty("peers").TryGetProperty(peer, out var faults) && Isolation(faults, peer) is not null;
    }

    private static string? Isolation(JsonElement faults, string whom) => faults.GetProperty("isolated").GetString() switch
    {
        "both" => $"isolated from {whom}",
        "in" => $"hears nothing from {whom}",
        "out" => $"is not heard by {whom}",
        _ => null,
    };

    private static IEnumerable<string> Network(JsonElement faults, string whom)
    {
        if (faults.GetProperty("refused").GetBoolean()) yield return $"refuses connections with {whom}";
        if (faults.GetProperty("delayMs").GetInt32() is > 0 and var delay)
            yield return string.Create(CultureInfo.InvariantCulture, $"what it sends to {whom} arrives {delay} ms later");
        if (faults.GetProperty("dropPercent").GetDouble() is > 0 and var lost)
            yield return string.Create(CultureInfo.InvariantCulture, $"{lost} % of what it sends to {whom} is lost");
        if (faults.GetProperty("duplicatePercent").GetDouble() is > 0 and var twice)
            yield return string.Create(CultureInfo.InvariantCulture, $"{twice} % of what it sends to {whom} arrives twice");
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
