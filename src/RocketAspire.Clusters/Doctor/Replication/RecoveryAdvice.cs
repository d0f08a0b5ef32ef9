namespace RocketAspire.Clusters.Doctor.Replication;

/// <summary>The next steps for a node that lacks data. The doctor knows neither the folder nor the recorded name of a node.</summary>
internal static class RecoveryAdvice
{
    public const string Rebuild = "rebuild it with rocketmq recover FOLDER NODE";

    public const string Start = "start it only if it still has its store; otherwise " + Rebuild;

    public const string OfDifferentLogs = "each node may have messages that the other lacks, so keep both stores; "
        + "rocketmq recover FOLDER NODE says how to save them, and then rebuilds the node";
}
