using System.Text.Json;
using System.Text.Json.Nodes;
using RocketAspire.Clusters.Topology;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Publishing;

/// <summary>The settings of Apache's proxy, with the limits and the access control of the brokers. They contain no secret.</summary>
internal static class ProxyFile
{
    public const string Name = "rmq-proxy.json";
    public const int GrpcPort = 8081;
    public const int RemotingPort = 8080;

    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true, NewLine = "\n" };

    /// <param name="portOffset">The proxy tells clients the port that it listens on, so it must be the published one.</param>
    /// <param name="metricsPort">Null: no metrics.</param>
    /// <param name="remotingHost">The host that routes of the remoting port name; null: the proxy's own.</param>
    /// <param name="tls">The paths of its certificate and key; null: it makes its own.</param>
    public static string Write(
        ClusterTopology topology, int portOffset, int? metricsPort, string? remotingHost, (string Certificate, string Key)? tls = null)
    {
        var file = new JsonObject
        {
            ["rocketMQClusterName"] = topology.Brokers[0].Settings.Get(BrokerConf.BrokerClusterName),
            ["namesrvAddr"] = topology.NameServerList,
            ["proxyMode"] = "CLUSTER",
            ["grpcServerPort"] = GrpcPort + portOffset,
            ["remotingListenPort"] = RemotingPort + portOffset,
            ["maxMessageSize"] = topology.Brokers.Max(static broker => broker.Settings.Get(BrokerConf.MaxMessageSize)),
            ["maxDelayTimeMills"] = topology.Brokers.Max(static broker => broker.Settings.Get(BrokerConf.TimerMaxDelaySec)) * 1000L,
        };
        if (!topology.Abilities.StoresKinds) file["enableTopicMessageTypeCheck"] = false;
        if (remotingHost is not null) file["remotingAccessAddr"] = remotingHost;
        if (tls is var (certificate, key))
        {
            file["tlsTestModeEnable"] = false;
            file["tlsCertPath"] = certificate;
            file["tlsKeyPath"] = key;
            // The names in 5.0.0.
            file["grpcTlsTestModeEnable"] = false;
            file["grpcTlsCertPath"] = certificate;
            file["grpcTlsKeyPath"] = key;
        }

        if (metricsPort is { } port)
        {
            (file["metricsExporterType"], file["metricsPromExporterHost"], file["metricsPromExporterPort"]) = ("PROM", "0.0.0.0", port);
            // The label of its metrics.
            file["proxyClusterName"] = topology.Brokers[0].Settings.Get(BrokerConf.BrokerClusterName);
        }

        var users = topology.Brokers.FirstOrDefault(static broker => broker.HasUsers)?.Settings;
        if (users is not null)
        {
            file["authenticationEnabled"] = users.Get(AuthConf.AuthenticationEnabled);
            file["authorizationEnabled"] = users.Get(AuthConf.AuthorizationEnabled);
            file["authenticationMetadataProvider"] = "org.apache.rocketmq.proxy.auth.ProxyAuthenticationMetadataProvider";
            file["authorizationMetadataProvider"] = "org.apache.rocketmq.proxy.auth.ProxyAuthorizationMetadataProvider";
        }
        else if (topology.Access is not null)
        {
            file["enableACL"] = true;
        }

        if (users is not null || topology.Access is not null) file["enableAclRpcHookForClusterMode"] = true;
        var release = topology.Abilities.Release;
        var unread = file.Select(static pair => pair.Key).Where(name => !release.ProxyReads(name)).ToList();
        foreach (var name in unread) file.Remove(name);
        return file.ToJsonString(Indented) + "\n";
    }
}
