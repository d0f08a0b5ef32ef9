using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Protocol.Config;

/// <summary>A release of Apache RocketMQ that the embedded nodes can behave like: a value of the setting <c>behaveLike</c>.</summary>
/// <remarks>
/// Clients infer a broker's features from the version and the language in its headers, so such a node also reports Java as its language.
/// </remarks>
internal sealed class ImitatedRelease(ApacheRelease apacheRelease, int protocolVersion)
{
    // They say how the node is operated, not what its clients see. Ignoring bindAddress would also open ports.
    private static readonly string[] Operational =
    [
        "bindAddress", "totalReplicas", "innerClientAuthenticationCredentials",
        "metricsExporterType", "metricsGrpcExporterTarget", "metricsPromExporterHost", "metricsPromExporterPort",
    ];

    public static ImitatedRelease V4_9 { get; } = new(new(4, 9, 8), RocketMQVersion.V4_9_8);

    public static ImitatedRelease V5_3 { get; } = new(new(5, 3, 3), RocketMQVersion.V5_3_3);

    public static ImitatedRelease V5_5 { get; } = new(new(5, 5, 0), RocketMQVersion.V5_5_0) { LeaderKeepsOwnAddress = true };

    public static IReadOnlyList<ImitatedRelease> All { get; } = [V4_9, V5_3, V5_5];

    /// <summary>The value of the setting: <c>4.9</c>.</summary>
    public string Name => FullName[..FullName.LastIndexOf('.')];

    /// <summary>The release that it follows: <c>4.9.8</c>.</summary>
    public string FullName => Release.ToString();

    /// <summary>What the nodes of this release write into the header of each request and response.</summary>
    public RemotingSender Sender { get; } = new(LanguageCode.Java, protocolVersion);

    /// <summary>Whether a proxy can serve its brokers: the proxy needs pop, which came with 5.0.</summary>
    public bool HasProxy => Release.HasPop;

    internal ApacheRelease Release { get; } = apacheRelease;

    /// <summary>An elected leader registers its own address, as Apache's does, and its group has no shared one.</summary>
    public bool LeaderKeepsOwnAddress { get; private init; }

    public static ImitatedRelease? Find(string? name) => All.FirstOrDefault(release => release.Name == name?.Trim());

    public bool Has(BrokerConfKey key) => Release.Reads(key);

    /// <summary>Whether an embedded node that behaves like this release ignores the setting, because the release lacks it.</summary>
    public bool Ignores(BrokerConfKey key) => key.Versions != ConfVersions.Ours && !Has(key) && !Operational.Contains(key.Name);

    /// <summary>Why a node that behaves like this release can't start with the setting, without the key; null when it can.</summary>
    public string? WhyRefused(string key, string value) =>
        value.Trim().Equals("true", StringComparison.OrdinalIgnoreCase) && WhyLacking(key) is { } why
            ? $"can't be used with behaveLike={Name}: Apache RocketMQ {FullName} {why}"
            : null;

    /// <summary>The default of a setting in this release; null when a node works it out at the start.</summary>
    public string? DefaultOf(BrokerConfKey key) => Release.Major == 4 ? key.DefaultInV4 ?? key.Default : key.Default;

    public override string ToString() => Name;

    /// <summary>For the switches that the release lacks and that must not be ignored: the alternative.</summary>
    private string? WhyLacking(string key) => key switch
    {
        "authenticationEnabled" or "authorizationEnabled" when !Release.HasUsers => "has no ACL 2.0; use aclEnable=true",
        "enableControllerMode" or "enableControllerInNamesrv" when !Release.HasPop => "has no controllers; use a DLedger group",
        "aclEnable" when !Release.HasAclFiles =>
            "has no ACL 1.0 and would serve every client; use authenticationEnabled=true and authorizationEnabled=true",
        _ => null,
    };
}
