using RocketAspire.Clusters.Engines;
using RocketAspire.Clusters.Settings;
using RocketAspire.Hosting.Settings;
using RocketAspire.Production.Publishing;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Hosting.Publishing;

/// <summary>What an AppHost's calls choose for publishing, and which of its calls shape only runs.</summary>
internal sealed class PublishChoices
{
    public const string ReleaseCall = "WithRelease";

    private const string DashboardCall = "WithApacheDashboard";
    private const string TargetCall = "PublishAs";

    private readonly List<GivenSetting> _chosen = [];
    private readonly List<GivenSetting> _ofRuns = [];
    private readonly List<string> _localCalls = [];

    /// <summary>The unpacked release that runs use; null: that of ROCKETMQ_HOME, if any.</summary>
    public string? DistributionHome { get; set; }

    /// <summary>Whether <c>aspire deploy</c> leaves the cluster to the user.</summary>
    public bool IsDeploymentOff { get; set; }

    public void Add(string call, params IEnumerable<(ClusterOption Option, string? Value)> options)
    {
        List<GivenSetting> given =
            [.. from one in options where one.Value is not null select new GivenSetting(one.Option.Name, call, one.Value!)];
        RocketMQSettings.Read(given);
        _chosen.AddRange(given);
    }

    public void SetTarget(PublishTarget target, string[] hosts)
    {
        _chosen.RemoveAll(static one => one.Shown == TargetCall);
        Add(TargetCall, (ClusterOptions.Publish, RocketMQSettings.PublishTargets[(int)target]),
            (ClusterOptions.Hosts, hosts.Length > 0 ? string.Join(',', hosts) : null));
    }

    /// <summary>Notes a call that shapes runs. Only the release and the dashboard also reach what is published.</summary>
    public void AddOfRuns(string call, IReadOnlyList<GivenSetting> options)
    {
        if (call is ReleaseCall or DashboardCall)
        {
            _chosen.AddRange(options);
            return;
        }

        _ofRuns.AddRange(options);
        _localCalls.Add(call);
    }

    /// <summary>The user's settings over the calls. Assignments of hosts add up.</summary>
    public RocketMQSettings Over(RocketMQSettings settings)
    {
        var target = _chosen.FindLast(static one => one.Name == ClusterOptions.Publish.Name)?.Value;
        var hasOtherTarget = (settings.Publish ?? (settings.Hosts.IsEmpty ? target : "hosts")) != target;
        List<GivenSetting> all = [.. _chosen.Where(one => !hasOtherTarget || one.Shown != TargetCall), .. settings.Given];
        if (all.FindAll(static one => one.Name == ClusterOptions.NodeHosts.Name) is [.., var last] assignments)
            all.Add(last with { Value = string.Join(',', assignments.Select(static one => one.Value)) });
        return RocketMQSettings.Read(SettingsReader.Latest(all));
    }

    /// <summary>Adds what the summary tells of the AppHost's runs.</summary>
    public PublishRequest Describe(PublishRequest request, RocketMQSettings settings)
    {
        var ofRuns = SettingsReader.Latest([.. _chosen.Where(static one => one.Shown == ReleaseCall), .. _ofRuns, .. settings.Given])
            .ToDictionary(static one => one.Name);
        var (engine, imitated) =
            (ofRuns.GetValueOrDefault(ClusterOptions.Engine.Name), ofRuns.GetValueOrDefault(ClusterOptions.BehaveLike.Name));
        var image = ofRuns.GetValueOrDefault(ClusterOptions.Image.Name)?.Value;
        var release = engine?.Value switch
        {
            "container" => (ApacheRelease.OfImage(image ?? "") ?? ApacheRelease.Find(
                ofRuns.GetValueOrDefault(ClusterOptions.ImageTag.Name)?.Value
                    ?? (image is null ? RocketMQImages.ImageTag : "")))?.ToString(),
            "distribution" => ReleaseAt(DistributionHome ?? Environment.GetEnvironmentVariable("ROCKETMQ_HOME"))?.ToString(),
            _ => imitated?.Value,
        };
        var by = engine?.Value is "container" or "distribution" ? engine : imitated;
        return request with { LocalCalls = _localCalls, Tried = release is null ? null : (release, by!.Shown) };
    }

    private static ApacheRelease? ReleaseAt(string? home) =>
        home is not null && Path.Combine(home, "lib") is var folder && Directory.Exists(folder)
        ? Directory.EnumerateFiles(folder, "rocketmq-common-*.jar").Select(static jar => ApacheRelease.Find(Path.GetFileName(jar))).Max()
        : null;
}
