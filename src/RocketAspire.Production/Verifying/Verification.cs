using RocketAspire.Client;
using RocketAspire.Clusters.Doctor;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Clusters.Topology;
using RocketAspire.Operations;
using RocketAspire.Production.Running;
using RocketAspire.Production.Targets;

namespace RocketAspire.Production.Verifying;

/// <summary>Compares a topics file with the masters that the context sees.</summary>
/// <returns>What they lack or have otherwise.</returns>
internal delegate Task<List<string>> DeclarationComparer(OperationContext cluster, string path, DeclarationSet file);

internal sealed class Verification(Deployment deployment, RocketMQClientOptions options, DeclarationComparer declarations)
{
    /// <param name="progress">Called on any thread.</param>
    public async Task<List<DoctorFinding>> RunAsync(Action<string> progress, CancellationToken token)
    {
        await using var cluster = await RunningCluster.LookAsync(deployment, options, token);
        List<DoctorFinding> findings = [.. new NodeChecks(cluster).Findings];
        var reports = cluster.ReplicaGroups.Select(group => ReplicationReport.OfAsync(group, cluster.Connection, progress, token));
        foreach (var report in await Task.WhenAll(reports)) findings.AddRange(report.StrictFindings);
        findings.AddRange(await new RecordChecks(cluster, deployment.Record, token).RunAsync());
        findings.AddRange(BrokerChecks.Of(cluster, deployment));
        findings.AddRange(await new NodeFileChecks(cluster, deployment, token).RunAsync());
        if (cluster.NameServers.Any()) findings.AddRange(await new UseChecks(cluster, deployment, declarations, token).RunAsync());
        return findings;
    }
}
