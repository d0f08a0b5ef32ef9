using System.Globalization;
using RocketAspire.Client;
using RocketAspire.Console.Access;
using RocketAspire.Console.Cluster;
using RocketAspire.Operations;
using RocketAspire.Platform;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Console;

public sealed record ConsoleOptions
{
    public const string DefaultUrl = "http://127.0.0.1:8082";

    public const string FirstCluster = "default";

    /// <summary>Name servers as <c>ip:port</c>.</summary>
    public required IReadOnlyList<string> NameServers { get; init; }

    /// <summary>Whether a user named the name servers. Else the clusters of the settings file take their place.</summary>
    public bool HasNameServers { get; init; } = true;

    /// <summary>The only cluster on the name servers that the console shows and changes; null: all.</summary>
    public string? Cluster { get; init; }

    /// <summary>The nodes of the AppHost that has started this console; else empty.</summary>
    public IReadOnlyList<ExpectedNode> Nodes { get; init; } = [];

    /// <summary>Whether an AppHost or the tool has started the console, and presents it as that of a certain cluster.</summary>
    public bool HasOwner { get; init; }

    /// <summary>The broker groups of <c>rocketmq console --expect</c>.</summary>
    internal IReadOnlyList<string> ExpectedGroups { get; init; } = [];

    /// <summary>The saved context of <c>rocketmq console</c>, whose remembered broker groups the console shares.</summary>
    internal (string? Folder, string Name)? Context { get; init; }

    public string Url { get; init; } = DefaultUrl;

    /// <summary>An address of the console that other machines can reach; null when it has none.</summary>
    public string? ExposedUrl { get; init; }

    /// <summary>The address of the reverse proxy in front of the console; null: browsers use <see cref="Url"/>.</summary>
    public PublicAddress? Public { get; init; }

    /// <summary>The file of users; null: there is no login, and each visitor may change everything.</summary>
    public string? Auth { get; init; }

    /// <summary>The account that signs requests to the cluster; null: requests are not signed.</summary>
    public AclCredentials? Credentials { get; init; }

    public bool Tls { get; init; }

    /// <summary>Checks the root and the name of a node's certificate.</summary>
    public TlsClient Trust { get; init; } = ClusterTarget.SystemTrust;

    /// <summary>Takes the place of <see cref="Trust"/> for a cluster with <see cref="TrustsAny"/>.</summary>
    public TlsClient AnyTrust { get; init; } = TlsClient.TrustingAll;

    /// <summary>Any certificate of this cluster is accepted; with <c>--trust</c>, any that leads to its roots.</summary>
    public bool TrustsAny { get; init; }

    /// <summary>The console connects to the VIP port of brokers (listen port − 2).</summary>
    public bool VipChannel { get; init; }

    /// <summary>The folder of the charts' history; null: the console stores no history.</summary>
    public string? DataFolder { get; init; }

    /// <summary>The file of the settings that users change on pages; null: the console forgets them when it stops.</summary>
    public string? SettingsFile { get; init; }

    /// <summary>The file that keeps open problems over restarts; null without a data folder.</summary>
    public string? AlertStateFile => DataFolder is { } folder ? Path.Combine(folder, $"alerts-{ClusterKey}{Suffix}.json") : null;

    /// <summary>Clusters that share name servers share the console's settings, but not its open problems.</summary>
    private string Suffix => Cluster is null ? "" : "-" + Uri.EscapeDataString(Cluster);

    /// <summary>Consoles of the same user share the default data folder, so each cluster has its own files there.</summary>
    private string ClusterKey => ShortHash.Of(string.Join(';', NameServers.Order(StringComparer.Ordinal)));

    /// <summary>The file that remembers which users were removed; null without a login or a data folder.</summary>
    public string? RemovalsFile => DataFolder is null || Auth is null ? null : Path.Combine(DataFolder, $"users-{ShortHash.Of(Auth)}");

    public bool ReadOnly { get; init; }

    /// <summary>The time between two polls of the cluster. One poller serves all pages.</summary>
    public TimeSpan PollInterval { get; init; } = TimeSpan.FromSeconds(2);

    /// <param name="configuration"><c>namesrv</c>, <c>urls</c>, <c>read-only</c>, <c>auth</c>, <c>account</c>, <c>access-key</c>,
    /// <c>secret-key</c>, <c>public-url</c>, <c>proxies</c>, <c>tls</c>, <c>vip</c>, <c>data</c>, <c>settings</c>, <c>poll</c>
    /// (seconds).</param>
    /// <param name="problem">One line with the wrong setting and the allowed values; null when all settings are valid.</param>
    public static ConsoleOptions? Read(IConfiguration configuration, out string? problem)
    {
        problem = null;
        try
        {
            return Parse(configuration);
        }
        catch (InvalidDataException e)
        {
            problem = e.Message;
            return null;
        }
    }

    private static ConsoleOptions Parse(IConfiguration configuration)
    {
        var given = configuration["namesrv"] ?? configuration["ConnectionStrings:rocketmq"] ?? configuration["NAMESRV_ADDR"];
        if (!NameServerList.TryParse(given ?? "127.0.0.1:9876", out var nameServers, out var problem))
            throw new InvalidDataException($"--namesrv: {problem}");
        var url = configuration["urls"] ?? DefaultUrl;
        if (!IsHttp(url)) throw new InvalidDataException($"--urls: '{url}' is not one address such as {DefaultUrl}");
        CheckFlags(configuration);
        var poll = configuration["poll"] ?? "2";
        var isNumber = double.TryParse(poll, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var seconds);
        if (!isNumber || seconds is < 0.2 or > 60)
            throw new InvalidDataException($"--poll: '{poll}' is no number of seconds from 0.2 to 60");

        var address = PublicAddress.Read(configuration["public-url"], configuration["proxies"]);
        var credentials = ReadAccount(configuration);
        var (trust, anyTrust) = ReadTrust(configuration["trust"]);
        var trustsAny = configuration["trust-any"] == "true";
        var options = new ConsoleOptions
        {
            NameServers = nameServers,
            HasNameServers = given is not null,
            Cluster = configuration[ConsoleSwitches.Cluster] is { Length: > 0 } cluster ? cluster : null,
            Nodes = ExpectedNode.ParseAll(configuration["AppHost:Nodes"]),
            HasOwner = !string.IsNullOrEmpty(configuration["AppHost:Nodes"]) || configuration["ends-with-input"] == "true",
            ExpectedGroups = (configuration["Expect:Groups"] ?? "").Split(';', StringSplitOptions.RemoveEmptyEntries),
            Context = configuration["Expect:Context"] is { Length: > 0 } context ? (configuration["Expect:Folder"], context) : null,
            Url = url,
            ExposedUrl = Exposure.FindUrl(url, configuration),
            Public = address,
            ReadOnly = configuration["read-only"] == "true",
            Tls = configuration["tls"] == "true" || trustsAny || !string.IsNullOrEmpty(configuration["trust"]),
            Trust = trust,
            AnyTrust = anyTrust,
            TrustsAny = trustsAny,
            VipChannel = configuration["vip"] == "true",
            Credentials = credentials,
            PollInterval = TimeSpan.FromSeconds(seconds),
            DataFolder = ReadDataFolder(configuration["data"]),
            Auth = configuration["auth"] is { Length: > 0 } auth ? Path.GetFullPath(auth) : null,
        };
        if (configuration["external-auth"] != "true" && Exposure.WhyOpen(options) is { } why) throw new InvalidDataException(why);
        var inData = options.DataFolder is { } folder ? Path.Combine(folder, $"settings-{options.ClusterKey}.json") : null;
        return options with { SettingsFile = configuration["settings"] is { Length: > 0 } file ? Path.GetFullPath(file) : inData };
    }

    /// <summary>Whether other options lead to the same cluster in the same way.</summary>
    public bool IsSameCluster(ConsoleOptions other) => ClusterTarget.Of(this).IsSame(ClusterTarget.Of(other));

    /// <summary>A warning when passwords cross the network to this console; else null.</summary>
    public string? Warning => Auth is null || ExposedUrl is null ? null
        : $"warning: {ExposedUrl} can be reached from other machines, and browsers send passwords in clear text; let it listen on a "
            + "loopback address, with a proxy with TLS in front of it (--public-url)";

    private static void CheckFlags(IConfiguration configuration)
    {
        string[] flags = ["read-only", "tls", "trust-any", "external-auth", "vip"];
        if (Array.Find(flags, name => configuration[name] is not (null or "" or "true" or "false")) is { } wrong)
            throw new InvalidDataException($"--{wrong}: '{configuration[wrong]}' is neither true nor false");
    }

    private static (TlsClient Trust, TlsClient AnyTrust) ReadTrust(string? file)
    {
        if (string.IsNullOrEmpty(file)) return (ClusterTarget.SystemTrust, TlsClient.TrustingAll);
        try
        {
            var roots = file == "system" ? null : file;
            return (TlsClient.CheckingName(roots), TlsClient.CheckingRoots(roots));
        }
        catch (InvalidDataException e)
        {
            throw new InvalidDataException($"--trust: {e.Message}", e);
        }
    }

    private static string? ReadDataFolder(string? given)
    {
        if (given == "off") return null;
        if (!string.IsNullOrEmpty(given)) return Path.GetFullPath(given);
        try
        {
            // A new account has no such folder yet.
            var own = Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData, Environment.SpecialFolderOption.Create);
            return own.Length == 0 ? null : Path.Combine(own, "RocketAspire", "console");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A service's account may have no home that it can write to.
            return null;
        }
    }

    /// <summary>
    /// Prefers a file like Apache's tools.yml, which keeps the secret out of process lists; else reads switches or the environment.
    /// </summary>
    private static AclCredentials? ReadAccount(IConfiguration configuration)
    {
        if (configuration["account"] is { Length: > 0 } file)
        {
            try
            {
                return ToolsFile.Read(EditedFile.ReadBytes(file, ToolsFile.MaxBytes), out var why)
                    ?? throw new InvalidDataException(why is null
                        ? $"--account: {file} has not both of the lines accessKey: NAME and secretKey: SECRET"
                        : $"--account: {file}: {why}");
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                throw new InvalidDataException($"--account: {e.Message.ReplaceLineEndings(" ")}", e);
            }
        }
        var (name, secret) = (
            configuration["access-key"] ?? configuration["ROCKETMQ_ACCESS_KEY"],
            configuration["secret-key"] ?? configuration["ROCKETMQ_SECRET_KEY"]
        );
        if (string.IsNullOrEmpty(name) && string.IsNullOrEmpty(secret)) return null;
        if (!string.IsNullOrEmpty(name) && !string.IsNullOrEmpty(secret)) return new AclCredentials(name, secret);
        throw new InvalidDataException("--access-key and --secret-key belong together (or ROCKETMQ_ACCESS_KEY and ROCKETMQ_SECRET_KEY, "
            + $"or --account FILE): {(string.IsNullOrEmpty(name) ? "the first" : "the second")} is missing");
    }

    /// <summary>* and + stand for all addresses of this machine.</summary>
    private static bool IsHttp(string url)
    {
        var plain = url.Replace("//*", "//0.0.0.0", StringComparison.Ordinal).Replace("//+", "//0.0.0.0", StringComparison.Ordinal);
        return Uri.TryCreate(plain, UriKind.Absolute, out var uri) && uri.Scheme == Uri.UriSchemeHttp;
    }
}
