using Aspire.Hosting;
using RocketAspire.Clusters.Settings;

namespace RocketAspire.Hosting.Settings;

/// <summary>
/// Finds the settings that changed after a cluster had read them. A test gets its builder only after the AppHost's code has run, so all
/// that it writes into the configuration comes too late.
/// </summary>
internal sealed class LateSettings(IDistributedApplicationBuilder app, RocketMQClusterResource cluster)
{
    /// <summary><c>AddRocketMQ</c> acts on these at once. A call such as <c>WithProxy</c> reads the others again.</summary>
    private static readonly ClusterOption[] ReadOnce =
    [
        ClusterOptions.Topology, ClusterOptions.DataPath, ClusterOptions.PortOffset, ClusterOptions.Topics, ClusterOptions.Publish,
        ClusterOptions.Doctor,
    ];

    private readonly Dictionary<ClusterOption, GivenSetting?> _used = [];

    // .NET lists each switch as a key outside the section, so a test may expect that such a key works as a switch.
    private readonly Dictionary<ClusterOption, string?> _switchKeys =
        SettingsReader.OnlyOurs.ToDictionary(static option => option, option => app.Configuration[option.Name]);

    /// <summary>Call it each time that the cluster has read its settings.</summary>
    public void NoteRead()
    {
        foreach (var (option, setting) in Read(static _ => { }))
        {
            if (ReadOnce.Contains(option)) _used.TryAdd(option, setting);
            else _used[option] = setting;
        }
    }

    /// <summary>Warns of each late setting.</summary>
    /// <exception cref="RocketMQSettingException">The cluster would run on kept data that a late setting was meant to protect.</exception>
    public void Check()
    {
        foreach (var (option, given) in Read(cluster.Notices.Warn))
        {
            var now = LateSwitch(option) ?? given;
            var used = _used.GetValueOrDefault(option);
            if (EndangersData(option, used, now))
                throw new RocketMQSettingException(Describe(used, now, $"the cluster would use the kept data in {cluster.DataPath}"));
            if (now?.Value != used?.Value) cluster.Notices.Warn(Describe(used, now, $"{cluster.Name} ignores the change"));
        }
    }

    private GivenSetting? LateSwitch(ClusterOption option)
    {
        if (HostKinds.ReaderOf(app).IgnoresSwitches || !_switchKeys.TryGetValue(option, out var first)) return null;
        if (app.Configuration[option.Name] is not { } value || value == first) return null;
        return SettingsReader.Given(option, SettingSource.Switch, option.Name, value);
    }

    private bool EndangersData(ClusterOption option, GivenSetting? used, GivenSetting? now)
    {
        var runsOnKeptData = cluster is { IsDataTemporary: false, Topology: not null } && ClusterBuilder.Of(cluster).Runs;
        if (!runsOnKeptData) return false;
        if (option == ClusterOptions.TemporaryData) return now?.Value == "true";
        if (option != ClusterOptions.DataPath || now?.Value == used?.Value) return false;
        return string.IsNullOrWhiteSpace(now?.Value)
            || Path.GetRelativePath(cluster.DataPath, DataFolder.Resolve(now.Value, app.AppHostAssembly)) != ".";
    }

    private static string Describe(GivenSetting? used, GivenSetting? now, string consequence) => string.IsNullOrEmpty(now?.Value)
        ? $"{(now ?? used)!.Shown} was removed after AddRocketMQ, so {consequence}; remove it before that call"
        : $"{now.Shown} was set after AddRocketMQ, so {consequence}; pass it as an argument of the AppHost or of a test's CreateAsync: "
            + $"--{now.Shown.TrimStart('-')}={now.Value}";

    private IEnumerable<(ClusterOption Option, GivenSetting? Setting)> Read(Action<string> remark)
    {
        var given = HostKinds.ReaderOf(app).ReadOwn(app.Configuration, cluster.Name, remark);
        return ClusterOptions.All.Select(option => (option, given.FindLast(setting => setting.Name == option.Name)));
    }
}
