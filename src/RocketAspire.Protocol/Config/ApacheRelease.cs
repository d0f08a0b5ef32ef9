using System.Globalization;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Protocol.Config;

/// <summary>
/// A release of Apache RocketMQ, with its features and the settings that it reads. Clients, operations, published clusters and nodes with
/// <c>behaveLike</c> all ask this table what a release can do.
/// </summary>
/// <param name="Major">4 or 5.</param>
internal readonly record struct ApacheRelease(int Major, int Minor, int Patch) : IComparable<ApacheRelease>
{
    /// <summary>The most characters in the name of a new group, where <see cref="LimitsGroupNames"/> holds.</summary>
    public const int ShortGroupNames = 120;

    /// <summary>The first one that can be adopted, published and managed.</summary>
    public static ApacheRelease Oldest { get; } = new(4, 7, 0);

    /// <summary>It also brought the proxy, delivery times, controllers, attributes of topics and ordered groups.</summary>
    public static ApacheRelease FirstWithPop { get; } = new(5, 0, 0);

    /// <summary>The first one with CONTAINS, STARTSWITH and ENDSWITH in SQL92.</summary>
    public static ApacheRelease FirstWithTextOperators { get; } = new(5, 1, 3);

    public static ApacheRelease FirstWithUsers { get; } = new(5, 3, 0);

    public static ApacheRelease FirstWithTopicLists { get; } = new(5, 3, 0);

    public static ApacheRelease FirstWithGroupLists { get; } = new(5, 3, 1);

    public static ApacheRelease FirstWithoutAclFiles { get; } = new(5, 3, 3);

    /// <summary>It also brought attributes of groups.</summary>
    public static ApacheRelease FirstWithPriorities { get; } = new(5, 4, 0);

    public static ApacheRelease FirstWithLiteTopics { get; } = new(5, 5, 0);

    /// <summary>The one whose features the embedded engine has without <c>behaveLike</c>.</summary>
    public static ApacheRelease OfEngine => FirstWithLiteTopics;

    /// <inheritdoc cref="FirstWithPop"/>
    public bool HasPop => this >= FirstWithPop;

    public bool HasTextOperators => this >= FirstWithTextOperators;

    /// <summary>Whether its brokers acknowledge several popped messages with one request.</summary>
    public bool HasBatchAcks => this >= new ApacheRelease(5, 1, 3);

    public bool HasUsers => this >= FirstWithUsers;

    public bool HasAclFiles => this < FirstWithoutAclFiles;

    public bool HasPriorities => this >= FirstWithPriorities;

    public bool HasLiteTopics => this >= FirstWithLiteTopics;

    /// <summary>Whether its brokers refuse to create a group whose name exceeds <see cref="ShortGroupNames"/>.</summary>
    public bool LimitsGroupNames => this >= new ApacheRelease(5, 5, 0);

    /// <summary>Whether its slaves and followers lose their topics when their master has one with an attribute, such as a kind.</summary>
    public bool FailsToCopyKinds => ReleaseDefects.TopicsNotCopied.Affects(this);

    public bool IsSupported => CompareTo(Oldest) >= 0 && Major <= 5;

    /// <summary>Reads the first <c>a.b.c</c> of a name such as <c>rocketmq-common-4.9.8.jar</c>; null when there is none.</summary>
    public static ApacheRelease? Find(string name)
    {
        for (var start = 0; start < name.Length; start++)
        {
            if (!char.IsAsciiDigit(name[start]) || (start > 0 && (char.IsAsciiDigit(name[start - 1]) || name[start - 1] == '.'))) continue;
            var end = start;
            while (end < name.Length && (char.IsAsciiDigit(name[end]) || name[end] == '.')) end++;
            var parts = name[start..end].TrimEnd('.').Split('.');
            if (parts.Length == 3 && Part(parts[0]) is { } major && Part(parts[1]) is { } minor && Part(parts[2]) is { } patch)
                return new(major, minor, patch);
            start = end;
        }

        return null;
    }

    /// <summary>The release that a header's version names. Null when it has none, or one before 4.0.</summary>
    /// <param name="ordinal">The position in Apache's enumeration of releases.</param>
    /// <remarks>
    /// From 4.0.0 on, the enumeration has ten minor releases with ten patches each, and a snapshot before each patch. Source:
    /// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/common/src/main/java/org/apache/rocketmq/common/MQVersion.java
    /// </remarks>
    public static ApacheRelease? OfVersion(int ordinal)
    {
        const int FirstSnapshotOf4 = 212;
        if (ordinal < FirstSnapshotOf4) return null;
        var digits = 400 + ((ordinal - FirstSnapshotOf4) / 2);
        return new(digits / 100, digits / 10 % 10, digits % 10);
    }

    /// <summary>The release of the node that sent a response. Null for the embedded engine without <c>behaveLike</c>.</summary>
    public static ApacheRelease? OfResponse(RemotingCommand response) =>
        response is { Version: RocketMQVersion.V4_9_8, Language: LanguageCode.Dotnet } ? null : OfVersion(response.Version);

    /// <summary>
    /// The least release that a header's version proves: it tells only pop, priorities and Lite topics apart. Null when it has none.
    /// </summary>
    public static ApacheRelease? OfHeader(int ordinal) => ordinal switch
    {
        0 => null,
        >= RocketMQVersion.V5_5_0 => FirstWithLiteTopics,
        >= 493 => FirstWithPriorities,
        >= RocketMQVersion.V5_0_0 => FirstWithPop,
        _ => Oldest,
    };

    /// <summary>The release that the tag of a container image names; null when it names none.</summary>
    public static ApacheRelease? OfImage(string image) =>
        image[(image.LastIndexOf('/') + 1)..].Split('@')[0].Split(':') is [_, var tag] && Find(tag) is { IsSupported: true } release
            ? release
            : null;

    /// <summary>Whether a broker or name server of this release reads the key. It ignores other keys without a warning.</summary>
    public bool Reads(BrokerConfKey key) =>
        key.Versions.HasFlag(Major < 5 ? ConfVersions.V4 : ConfVersions.V5) && ApacheReleases.IsInRange(key.Name, this);

    public bool ProxyReads(string key) => ApacheReleases.IsInRangeOfProxy(key, this);

    public int CompareTo(ApacheRelease other) => (Major, Minor, Patch).CompareTo((other.Major, other.Minor, other.Patch));

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Major}.{Minor}.{Patch}");

    public static bool operator <(ApacheRelease left, ApacheRelease right) => left.CompareTo(right) < 0;

    public static bool operator >(ApacheRelease left, ApacheRelease right) => left.CompareTo(right) > 0;

    public static bool operator <=(ApacheRelease left, ApacheRelease right) => left.CompareTo(right) <= 0;

    public static bool operator >=(ApacheRelease left, ApacheRelease right) => left.CompareTo(right) >= 0;

    private static int? Part(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}
