using Aspire.Hosting;
using RocketAspire.Clusters.Settings;
using RocketAspire.Hosting.Settings;

namespace RocketAspire.Hosting;

/// <param name="MayPublish">Whether the settings of <c>--publish</c> are meant for the cluster.</param>
internal sealed record ClusterRequest(RocketMQSettings Settings, bool MayPublish = false)
{
    /// <summary>Whether the data folder comes from a setting for all clusters.</summary>
    public bool SharesDataPath { get; private init; }

    /// <summary>Whether the port offset comes from the cluster's own section.</summary>
    public bool HasOwnPorts { get; private init; }

    /// <summary>Whether the run has the embedded engine's proxy, the only one whose remoting port the AppHost can open.</summary>
    public static bool HasOwnProxy(RocketMQSettings settings) =>
        settings is { WithoutProxy: false, Engine: ClusterEngine.Embedded, BehaveLike: null or { HasProxy: true } };

    /// <summary>Whether a setting names a kind of output, whatever the other settings say.</summary>
    public static bool AsksToPublish(IDistributedApplicationBuilder app, RocketMQClusterResource cluster)
    {
        try
        {
            var given = HostKinds.ReaderOf(app).ReadOwn(app.Configuration, cluster.Name, static _ => { });
            return given.Any(static setting => setting.Name == ClusterOptions.Publish.Name);
        }
        catch (RocketMQSettingException)
        {
            return RocketMQSettings.PublishTargets.Contains(app.Configuration[ClusterOptions.Publish.Name] ?? "");
        }
    }

    /// <param name="chosen">What the AppHost's calls have chosen. A setting wins over it.</param>
    public static ClusterRequest Read(
        IDistributedApplicationBuilder app, RocketMQClusterResource cluster, IReadOnlyList<GivenSetting> chosen)
    {
        var kind = HostKinds.Of(app);
        // An AppHost for the cluster's sake has had its command line checked whole.
        Action<string> remark = kind == HostKind.Application ? cluster.Notices.Warn : static _ => { };
        var given = SettingsReader.Latest([.. chosen, .. HostKinds.ReaderOf(app).ReadOwn(app.Configuration, cluster.Name, remark)]);
        // A user who switches to Apache's nodes no longer wants the imitation that the AppHost's code asks for.
        if (given.Exists(s => s.Name == ClusterOptions.Engine.Name && s.Value != "embedded" && s.Source != SettingSource.Code))
            given.RemoveAll(s => s.Name == ClusterOptions.BehaveLike.Name && s.Source == SettingSource.Code);
        var settings = RocketMQSettings.Read(given);
        if (settings.HasTemporaryData)
        {
            if (given.Find(static s => s.Name == ClusterOptions.DataPath.Name && s.Source == SettingSource.Switch) is { } kept)
                throw new RocketMQSettingException($"{kept.Shown}: keeps the data, and --temporary-data removes it; leave one of them out");
            settings = settings with { DataPath = null };
        }

        if (settings.ProxyRemoting == true && !HasOwnProxy(settings))
            throw new RocketMQSettingException("--proxy-remoting: needs the proxy of the embedded engine; leave the setting out");
        if (settings.TracesHousekeeping && (!HasOwnProxy(settings) || settings.Telemetry == false))
            throw new RocketMQSettingException("--trace-housekeeping: needs telemetry and the proxy of the embedded engine; leave it out");
        // In an application --output-path is Aspire's own switch, too.
        var isForeign = app.ExecutionContext.IsPublishMode || (kind == HostKind.Application && settings.Publish is null);
        return new(settings, !isForeign)
        {
            SharesDataPath = settings.DataPath is not null && !IsOwn(ClusterOptions.DataPath),
            HasOwnPorts = IsOwn(ClusterOptions.PortOffset),
        };

        bool IsOwn(ClusterOption option) => given.Exists(s => s.Name == option.Name && s.Source == SettingSource.ClusterSection);
    }
}
