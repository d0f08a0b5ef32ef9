using RocketAspire.Platform;

namespace RocketAspire.Clusters.Doctor.Replication;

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

    private string Command(string verb) =>
        Folder is null ? $"rocketmq {verb} (it needs the published folder, and {Node})" : $"rocketmq {verb} {Shell.Word(Folder)} {Node}";
}
