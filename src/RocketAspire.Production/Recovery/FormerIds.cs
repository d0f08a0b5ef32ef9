using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Running;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Recovery;

/// <summary>Controllers give a rebuilt broker a new id, and list its former one until they are told to forget it.</summary>
internal sealed class FormerIds(ClusterWatch watch, RecordedNode broker)
{
    private readonly string _group = broker.Group!;

    public Task ForgetAsync() => watch.UntilAsync(broker.Name, WhyNotForgottenAsync);

    private async Task<string?> WhyNotForgottenAsync(RunningCluster cluster)
    {
        var leader = await new RunningControllers(watch.Deployment, cluster, watch.Token).LeaderAsync();
        if (leader is not var (_, controller)) return "no controller leads";
        var controllers = cluster.Admin.Controllers;
        var groups = await controllers.GetReplicasAsync(controller, [_group], watch.Token);
        if (!groups.TryGetValue(_group, out var replicas)) return $"the controllers don't know {_group}";
        var isInSync = replicas.InSync.Any(one => one.IsAlive && one.Address == cluster[broker].Registered);
        if (!isInSync) return "the controllers don't count it as in sync yet";

        // The id of a node that is only down must stay, or that node couldn't return with its store.
        var members = cluster.Groups.First(group => group.Key == _group).ToList();
        if (members.Exists(static one => one.Failure is not null)) return null;
        var alive = replicas.InSync.Concat(replicas.NotInSync).Count(static one => one.IsAlive);
        if (alive != members.Count) return $"the controllers count {alive} running nodes of {_group}, and not {members.Count}";
        if (replicas.InSync.Any(static one => !one.IsAlive)) return "the controllers still count its former id as in sync";
        var gone = replicas.NotInSync.Where(static one => !one.IsAlive).Select(static one => one.BrokerId).ToList();
        if (gone.Count == 0) return null;

        var name = broker.Broker!.Settings.Get(BrokerConf.BrokerClusterName);
        await controllers.ForgetReplicasAsync(controller, name, _group, gone, watch.Token);
        watch.Say($"the controllers forget the former id {string.Join(", ", gone)} of {_group}");
        return "the controllers still list a former id";
    }
}
