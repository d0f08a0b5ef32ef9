namespace RocketAspire.Clusters.Doctor.Replication;

/// <summary>The next steps for a node that lacks data, with commands that can be pasted.</summary>
/// <param name="Folder">The published folder; null for the doctor, which knows none.</param>
internal sealed record RecoveryAdvice(string Node, string? Folder = null)
{
    public string Recover => Command("recover");

    public string RebuildQueues => Command("recover --rebuild-queues");

    public string Restart => Command("restart");

    public string Rebuild => "rebuild it with " + Recover;

    public string Start => "start it only if it still has its store; otherwise " + Rebuild;

    public string OfDifferentLogs =>
        $"each node may have messages that the other lacks, so keep both stores; {Recover} says how to save them, and then rebuilds it";

    public string OfAccounts =>
        "add declared accounts with setup.sh or rocketmq apply, and others with rocketmq account create; or " + Rebuild;

    /// <summary>A folder as one word of a command line.</summary>
    public static string Argument(string folder) => folder.Contains(' ', StringComparison.Ordinal) ? $"\"{folder}\"" : folder;

    private string Command(string verb) =>
        Folder is null ? $"rocketmq {verb} (it needs the published folder, and {Node})" : $"rocketmq {verb} {Argument(Folder)} {Node}";
}
