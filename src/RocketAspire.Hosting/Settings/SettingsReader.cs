using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Configuration.CommandLine;
using RocketAspire.Clusters.Settings;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Hosting.Settings;

/// <summary>
/// Reads an AppHost's settings. A switch wins over the section <c>RocketMQ</c>, and the section of one cluster wins over both.
/// </summary>
internal sealed class SettingsReader
{
    public const string Section = "RocketMQ";

    /// <summary>Switches that belong to Aspire and .NET's host.</summary>
    private static readonly string[] Foreign =
    [
        "operation", "publisher", "step", "list-steps", "environment", "contentRoot", "applicationName", "log-level", "deploy", "yes",
        "include-exception-details", "clear-cache", "dcp-cli-path", "dcp-container-runtime", "dcp-dependency-check-timeout",
        "dcp-dashboard-path",
    ];

    /// <summary>No application has a switch of these names, so a wrong value is a mistake. Other names are common.</summary>
    public static readonly ClusterOption[] OnlyOurs =
    [
        ClusterOptions.Topology, ClusterOptions.BehaveLike, ClusterOptions.PortOffset, ClusterOptions.NameServers,
        ClusterOptions.ReadyLimit, ClusterOptions.ProxyRemoting, ClusterOptions.DataPath, ClusterOptions.Publish,
        ClusterOptions.TemporaryData, ClusterOptions.OffsetsRepair,
    ];

    /// <summary>What users expect to be settings. A key that took effect now would change a cluster that is already published.</summary>
    private static readonly string[] OnlyCalls = ["Authentication", "Release"];

    private readonly HashSet<string> _remarks = [];
    private readonly HashSet<string> _clusters = new(StringComparer.OrdinalIgnoreCase);

    // The command line that was parsed, and its switches. The section is read each time, because an AppHost may add to it.
    private IReadOnlyList<string>? _args;
    private List<GivenSetting> _switches = [];

    /// <summary>Whether a cluster has read its settings.</summary>
    public bool WasUsed => _clusters.Count > 0;

    /// <summary>Leaves all switches without a colon in their name to the application.</summary>
    public bool IgnoresSwitches { get; set; }

    /// <summary>Reads the settings of an AppHost that exists for its clusters, which has no other switches than theirs.</summary>
    public RocketMQSettings ReadAll(ConfigurationManager configuration)
    {
        var general = General(configuration, Refuse, isShared: false);
        foreach (var cluster in configuration.GetSection(Section).GetChildren()) RocketMQSettings.Read([.. OwnKeys(cluster, Refuse)]);
        return RocketMQSettings.Read(Latest(general));

        static void Refuse(string problem, bool isNear) => throw new RocketMQSettingException(problem);
    }

    /// <summary>Reads the settings of one cluster in any AppHost, and leaves other switches to the application.</summary>
    /// <param name="remark">Gets one line for each unknown key, each switch that resembles an option, and each ignored value.</param>
    /// <returns>The general settings, then those of the section <c>RocketMQ:NAME</c>. A later one wins.</returns>
    public List<GivenSetting> ReadOwn(ConfigurationManager configuration, string cluster, Action<string> remark)
    {
        _clusters.Add(cluster);
        return [.. General(configuration, Remark, isShared: true), .. OwnKeys(configuration.GetSection($"{Section}:{cluster}"), Remark)];

        void Remark(string problem, bool isOurs)
        {
            if (isOurs && _remarks.Add(problem)) remark(problem);
        }
    }

    /// <summary>Reports each section that has the name of no cluster, or that is inside the section of one.</summary>
    /// <exception cref="RocketMQSettingException">One has options of a cluster, and <paramref name="refuses"/> is true.</exception>
    public void CheckSections(ConfigurationManager configuration, bool refuses, Action<string> remark)
    {
        foreach (var section in SectionsOf(configuration.GetSection(Section)))
        {
            if (_clusters.Contains(section.Key))
            {
                foreach (var inner in SectionsOf(section)) Remark(UnknownKey(inner));
                continue;
            }

            var problem = $"{section.Path}: there is no such cluster; there is {string.Join(", ", _clusters)}";
            if (refuses && OwnKeys(section, static (_, _) => { }).Any()) throw new RocketMQSettingException(problem);
            Remark(CallFor(section.Key) is null && OptionOf(section) is null ? problem : UnknownKey(section));
        }

        void Remark(string problem)
        {
            if (_remarks.Add(problem)) remark(problem);
        }

        static IEnumerable<IConfigurationSection> SectionsOf(IConfigurationSection parent) =>
            parent.GetChildren().Where(static child => child.GetChildren().Any());
    }

    /// <summary>Records the parsed command line with Aspire's switches in front, so that clusters don't parse it again.</summary>
    public void Accept(string[] args) => _args = args;

    /// <summary>Of each option the last value. The ones that it replaces aren't checked.</summary>
    public static List<GivenSetting> Latest(IEnumerable<GivenSetting> given) =>
        [.. given.GroupBy(static setting => setting.Name).Select(static same => same.Last())];

    /// <param name="isShared">Whether the command line may also have the application's switches.</param>
    private List<GivenSetting> General(ConfigurationManager configuration, Action<string, bool> onUnknown, bool isShared)
    {
        List<GivenSetting> keys = [.. Keys(configuration.GetSection(Section), SettingSource.GeneralSection, onUnknown)];
        if (IgnoresSwitches) return keys;
        // The configuration would read a switch without its dashes too, and take the environment's HOST for one.
        var args = ((IConfigurationBuilder)configuration)
            .Sources.OfType<CommandLineConfigurationSource>()
            .Select(s => s.Args.ToList())
            .MaxBy(a => a.Count)
            ?? [];
        var hasImage = configuration.GetSection(Section).AsEnumerable()
            .Any(static entry => entry.Key.EndsWith(":" + ClusterOptions.Image.Key, StringComparison.OrdinalIgnoreCase));
        if (_args?.SequenceEqual(args) != true) (_switches, _args) = ([.. Switches(args, onUnknown, isShared, hasImage)], args);
        return [.. keys, .. _switches];
    }

    private static IEnumerable<GivenSetting> OwnKeys(IConfigurationSection cluster, Action<string, bool> onUnknown) =>
        Keys(cluster, SettingSource.ClusterSection, onUnknown);

    private static IEnumerable<GivenSetting> Keys(IConfigurationSection section, SettingSource source, Action<string, bool> onUnknown)
    {
        // A child with keys of its own is the section of one cluster.
        foreach (var child in section.GetChildren().Where(static child => !child.GetChildren().Any()))
        {
            if (OptionOf(child) is not { } option) onUnknown(UnknownKey(child), child.Value is not null);
            else if (child.Value is { } value) yield return Given(option, source, $"{section.Path}:{option.Key}", value);
        }
    }

    private static ClusterOption? OptionOf(IConfigurationSection key) => ClusterOptions.All
        .FirstOrDefault(one => one.Key.Equals(key.Key.Replace("-", "", StringComparison.Ordinal), StringComparison.OrdinalIgnoreCase));

    private static string? CallFor(string key) => UnknownKeys.Nearest(key, OnlyCalls) is { } name ? "With" + name : null;

    private static string UnknownKey(IConfigurationSection key) =>
        OptionOf(key) is not null ? $"{key.Path}: is ignored; write one value instead of a section or list"
        : CallFor(key.Key) is { } call ? $"{key.Path}: there is no such setting; call {call} in the AppHost"
        : Unknown(key.Path, key.Key, ClusterOptions.All.Select(static o => o.Key), "").Problem;

    private static IEnumerable<GivenSetting> Switches(List<string> args, Action<string, bool> onUnknown, bool isShared, bool hasImage)
    {
        hasImage |= Has(ClusterOptions.Image);
        // A command line that publishes the cluster doesn't run the application.
        isShared &= !Has(ClusterOptions.Publish);
        for (var i = 0; i < args.Count; i++)
        {
            var equals = args[i].IndexOf('=', StringComparison.Ordinal);
            var name = equals < 0 ? args[i] : args[i][..equals];
            if (!name.StartsWith("--", StringComparison.Ordinal))
            {
                // key=value is .NET's own form of a setting.
                if (equals <= 0) onUnknown($"'{args[i]}' is no switch; write --name value", false);
                continue;
            }

            var bare = name[2..];
            var option = ClusterOptions.Find(bare.ToLowerInvariant());
            // An application may have a switch such as --Host of its own.
            if (isShared && option?.Name != bare && !OnlyOurs.Contains(option)) option = null;
            if (option is null && !Foreign.Contains(bare, StringComparer.OrdinalIgnoreCase)
                && !bare.Contains(':', StringComparison.Ordinal))
            {
                var (unknown, isNear) = Unknown(name, bare, ClusterOptions.All.Select(static o => o.Name), "--");
                onUnknown(unknown, isNear);
            }
            var value = equals >= 0 ? args[i][(equals + 1)..]
                : i + 1 < args.Count && !args[i + 1].StartsWith("--", StringComparison.Ordinal) ? args[++i]
                : null;
            if (option is null) continue;
            var setting = Given(option, SettingSource.Switch, name, value ?? "true");
            var problem = value is null && !option.IsFlag ? $"{name}: a value is missing" : null;
            var reason = problem is null ? WhyNotOurs(option, setting, hasImage) : "it has no value";
            if (isShared && !OnlyOurs.Contains(option) && reason is not null)
                onUnknown($"RocketMQ leaves {name} to the application, because {reason}", true);
            else yield return problem is null ? setting : throw new RocketMQSettingException(problem);
        }

        bool Has(ClusterOption option) =>
            args.Exists(arg => arg.Split('=')[0].Equals("--" + option.Name, StringComparison.OrdinalIgnoreCase));
    }

    /// <summary>.NET's configuration turns the <c>true</c> of a JSON file into <c>True</c>.</summary>
    public static GivenSetting Given(ClusterOption option, SettingSource source, string shown, string value) =>
        new(option.Name, shown, option is ClusterOption<bool?> && bool.TryParse(value, out var isOn) ? isOn ? "true" : "false" : value)
        {
            Source = source,
        };

    /// <summary>Why a switch with a common name can't be meant for a cluster; null when it can.</summary>
    private static string? WhyNotOurs(ClusterOption option, GivenSetting setting, bool hasImage)
    {
        try
        {
            option.Parse(setting);
        }
        catch (RocketMQSettingException)
        {
            // The value may be the application's secret, such as the address of a proxy with its password.
            return $"a cluster takes only {(option.IsFlag ? "true|false" : option.ValueName)}";
        }

        var isRelease = setting.Value == "latest" || setting.Value is [>= '4' and <= '9', '.', ..];
        return option == ClusterOptions.ImageTag && !hasImage && !isRelease
            ? $"{setting.Value} is no release of Apache RocketMQ"
            : null;
    }

    private static (string Problem, bool IsNear) Unknown(string shown, string word, IEnumerable<string> names, string prefix)
    {
        var all = names.ToList();
        var near = UnknownKeys.Nearest(word, all);
        return (near is null
            ? $"{shown}: there is no such setting; there are {string.Join(", ", all.Select(n => prefix + n))}"
            : $"{shown}: there is no such setting; did you mean {prefix}{near}?",
            // An application's own --help is no slip of --heap.
            near is not null && word != "help");
    }
}
