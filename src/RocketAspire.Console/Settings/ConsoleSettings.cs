using System.Text.Json;
using System.Text.Json.Serialization;
using RocketAspire.Operations.Health;

namespace RocketAspire.Console.Settings;

/// <summary>What the settings file contains. Pages and editors change it while the console runs.</summary>
/// <remarks>Properties have setters, because a generated reader loses the default values of others.</remarks>
public sealed record ConsoleSettings
{
    /// <summary>The clusters beside the one of <c>--namesrv</c>; without that switch, all of them.</summary>
    public IReadOnlyList<ClusterSettings> Clusters { get; set; } = [];

    /// <summary>What pages have made of the cluster of the switches; null: nothing.</summary>
    public IReadOnlyList<ClusterSettings>? Corrections { get; set; }

    public AlertSettings Alerts { get; set; } = new();
}

public sealed record ClusterSettings
{
    /// <summary>The name, which is a part of addresses: 1 to 40 letters, digits and <c>. _ -</c>.</summary>
    public string Name { get; set; } = "";

    /// <summary>Name servers as <c>ip:port;ip:port</c>.</summary>
    public string Namesrv { get; set; } = "";

    /// <summary>The brokerClusterName of one of several clusters on these name servers; null: all.</summary>
    public string? Cluster { get; set; }

    /// <summary>The account that signs requests; null: requests are not signed.</summary>
    public string? AccessKey { get; set; }

    public string? SecretKey { get; set; }

    public bool Tls { get; set; }

    /// <summary>What <c>--trust-any</c> means for the cluster of <c>--namesrv</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool TrustAny { get; set; }

    public bool Vip { get; set; }

    /// <summary>Only in a correction: the switches whose place it takes. Without a secret key of its own, it uses theirs.</summary>
    public string? Replaces { get; set; }

    internal bool IsOfSwitches => Replaces is not null;

    /// <summary>Logs may contain this text, so it has no secret key.</summary>
    public override string ToString() => $"{Name} ({Namesrv})";
}

public sealed record AlertSettings
{
    public AlertRules Rules { get; set; } = new();

    public IReadOnlyList<AlertTarget> Targets { get; set; } = [];
}

/// <summary>The limits above which something is a problem; 0 means that the console doesn't report it.</summary>
public sealed record AlertRules
{
    public long BacklogMessages { get; set; } = 10_000;

    public int BacklogMinutes { get; set; } = 10;

    public long DeadLetters { get; set; } = 1;

    public int DiskPercent { get; set; } = DiskRule.AlarmPercent;

    public bool LostNodes { get; set; } = true;

    /// <summary>A problem is reported when it has lasted for so many seconds, and its end likewise.</summary>
    public int AfterSeconds { get; set; } = 60;

    /// <summary>Consumer groups without alerts, separated by commas. A * at the end stands for any rest.</summary>
    public string IgnoredGroups { get; set; } = "";

    /// <summary>The language of notifications: <c>en</c> or <c>zh</c>.</summary>
    public string Language { get; set; } = "en";

    /// <summary>The time zone of notifications, such as <c>Asia/Shanghai</c>.</summary>
    public string TimeZone { get; set; } = "UTC";

    /// <summary>As in the settings file, for the audit log.</summary>
    public override string ToString() =>
        $"backlogMessages={BacklogMessages}, backlogMinutes={BacklogMinutes}, deadLetters={DeadLetters}, diskPercent={DiskPercent}, "
        + $"lostNodes={LostNodes}, afterSeconds={AfterSeconds}, ignoredGroups={IgnoredGroups}, language={Language}, timeZone={TimeZone}";
}

[JsonConverter(typeof(AlertTargetKindJson))]
public enum AlertTargetKind
{
    Webhook,
    Mail,
    DingTalk,
    WeCom,
    Feishu,
}

/// <summary>Writes a kind in lower case, and reads it in any.</summary>
internal sealed class AlertTargetKindJson() : JsonStringEnumConverter<AlertTargetKind>(new LowerCase(), allowIntegerValues: false)
{
    private sealed class LowerCase : JsonNamingPolicy
    {
        public override string ConvertName(string name) => name.ToLowerInvariant();
    }
}

public sealed record AlertTarget
{
    public string Name { get; set; } = "";

    public AlertTargetKind Kind { get; set; }

    /// <summary>
    /// The address of the webhook or chat robot, which often contains a secret; for mail the server as <c>smtp://HOST:PORT</c>, or
    /// <c>smtps://HOST:PORT</c> when it demands TLS from the first byte.
    /// </summary>
    public string Url { get; set; } = "";

    /// <summary>The key that signs requests, or the password of the mail account; null: none.</summary>
    public string? Secret { get; set; }

    /// <summary>The account at the mail server; null: none.</summary>
    public string? User { get; set; }

    public string? From { get; set; }

    /// <summary>The receivers of mails, separated by commas.</summary>
    public string? To { get; set; }

    /// <summary>The SHA-256 of a server certificate that the console trusts although this machine doesn't; null: none.</summary>
    public string? Fingerprint { get; set; }

    /// <summary>The address without its secret parts, for pages.</summary>
    [JsonIgnore]
    public string ShownUrl =>
        !Uri.TryCreate(Url, UriKind.Absolute, out var uri) ? "–"
        : uri.PathAndQuery.Length <= 1 ? uri.GetLeftPart(UriPartial.Authority)
        // Half of a short secret would be most of it.
        : $"{uri.Scheme}://{uri.Authority}/…{(uri.PathAndQuery.Length > 16 ? uri.PathAndQuery[^4..] : "")}";

    /// <summary>Logs may contain this text, so it has no secret.</summary>
    public override string ToString() =>
        $"{Name} ({Kind}, {ShownUrl}{(string.IsNullOrEmpty(Fingerprint) ? "" : $", trusts {Fingerprint}")})";
}

[JsonSourceGenerationOptions(
    WriteIndented = true,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    PropertyNameCaseInsensitive = true,
    ReadCommentHandling = JsonCommentHandling.Skip,
    AllowTrailingCommas = true,
    AllowDuplicateProperties = false,
    RespectNullableAnnotations = true,
    NumberHandling = JsonNumberHandling.AllowReadingFromString,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow)]
[JsonSerializable(typeof(ConsoleSettings))]
internal sealed partial class ConsoleSettingsJson : JsonSerializerContext;
