using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Publishing;

/// <summary>Tells which switches, calls and settings have shaped a published cluster, and names each one that has not.</summary>
internal static class SettingsReview
{
    /// <param name="plan">With the settings of the user only.</param>
    public static IEnumerable<string> Notes(Publication cluster, ClusterPlan plan)
    {
        var request = cluster.Request;
        var given = request.Given.Where(static one => one.Name != ClusterOptions.OutputPath.Name).ToLookup(one => Reaches(one, cluster));
        if (given[true].Any())
            yield return "from the AppHost, the command line and settings: " + string.Join(", ", given[true].Select(Text));
        if (given[false].Select(Text).Concat(request.LocalCalls).Distinct().ToList() is [_, ..] local)
            yield return "local only, or without effect on this output: " + string.Join(", ", local);
        var release = request.Release ?? ApacheRelease.OfEngine;
        var unread = plan.Settings.Select(static setting => setting.Key).Distinct()
            .Where(key => TlsConf.Find(key) is null && (BrokerConf.Find(key) is not { } known || !release.Reads(known))).ToLookup(
                static key => BrokerConf.Find(key) is not null);
        if (unread[true].Any())
            yield return $"local only, because RocketMQ {request.Release?.ToString() ?? "5"} doesn't read them: {string.Join(", ", unread[true])}";
        if (unread[false].Any())
            yield return $"WARNING: no known release reads {string.Join(", ", unread[false])}; a broker ignores unknown settings";
        if (plan.Settings.Any(static setting => setting.Key == BrokerConf.NamesrvAddr.Name))
            yield return $"{BrokerConf.NamesrvAddr.Name} reaches only the brokers; set-up, proxy and clients use the published name servers";
    }

    private static string Text(GivenSetting setting) => $"{setting.Shown} {setting.Value}";

    private static bool Reaches(GivenSetting setting, Publication cluster)
    {
        var (option, request) = (ClusterOptions.Find(setting.Name)!, cluster.Request);
        bool Is(params ClusterOption[] options) => options.Contains(option);
        if (Is(ClusterOptions.Image, ClusterOptions.ImageRegistry, ClusterOptions.Dashboard)) return request.Target != PublishTarget.Hosts;
        if (Is(ClusterOptions.Hosts, ClusterOptions.NodeHosts)) return request.Target == PublishTarget.Hosts;
        if (Is(ClusterOptions.ClaimSize, ClusterOptions.ClaimClass, ClusterOptions.ProxyAddress))
            return request.Target == PublishTarget.Kubernetes;
        if (Is(ClusterOptions.KubernetesNamespace, ClusterOptions.SharedMachines)) return request.Target == PublishTarget.Kubernetes;
        if (Is(ClusterOptions.ComposeProject)) return request.Target == PublishTarget.Compose;
        if (Is(ClusterOptions.Host)) return request.Target == PublishTarget.Compose;
        if (Is(ClusterOptions.PortOffset)) return request.Target != PublishTarget.Kubernetes && setting.Value != "auto";
        if (Is(ClusterOptions.ImageTag))
        {
            // The name of an image may have a tag of its own.
            var isInImage = request.Containers.FullImage.EndsWith(":" + setting.Value, StringComparison.Ordinal);
            return isInImage && (request.Target != PublishTarget.Hosts || request.Release is not null);
        }

        if (Is(ClusterOptions.Proxy)) return cluster.HasProxy == (setting.Value == "true");
        if (Is(ClusterOptions.OffsetsRepair)) return OffsetsRepair.Fits(cluster.Topology, request.Release);
        if (Is(ClusterOptions.Drained)) return request.Former.Record is not null;
        return Is(ClusterOptions.Publish) || option.Commands.HasFlag(ToolCommands.Publish);
    }
}
