using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Remoting;
using Settings = System.Collections.Generic.IReadOnlyDictionary<string, string>;

namespace RocketAspire.Operations;

/// <summary>One setting of one node. Secret values are hidden.</summary>
/// <param name="After">In a preview the wanted value, in a result the value that the node shows.</param>
/// <param name="Remark">What the user should know, such as that the value takes effect at the next start.</param>
internal sealed record SettingChange(string Node, string Key, string Before, string After, string? Remark = null);

/// <summary>Apache's nodes answer with success for an unknown name and for a value that they can't read, and change nothing.</summary>
internal static class SettingOps
{
    public const string NextStart = "takes effect at the next start";

    private static readonly string[] Fixed =
        ["configBlackList", "configStorePath", "kvConfigPath", "rocketmqHome", "brokerConfigPath", "behaveLike"];

    /// <summary>Parts of the names of settings that nodes read only at their start, although they show a new value at once.</summary>
    private static readonly string[] ReadAtStart =
    [
        "Port", "storePath", "Threads", "ThreadPoolNum", "QueueCapacity", "mappedFileSize", "brokerRole", "brokerId", "brokerName",
        "brokerClusterName", "dLeger", "DLeger", "enableControllerMode", "aclEnable", "authenticationEnabled", "authorizationEnabled",
        "messageDelayLevel", "flushDiskType", "bindAddress",
    ];

    public static Task<PlannedChange<IReadOnlyList<SettingChange>, IReadOnlyList<SettingChange>>> OfBrokerAsync(
        OperationContext call, string brokerName, string address, Settings settings) =>
            PlanAsync(call, brokerName, [address], settings, new(
            node => call.Admin.Brokers.GetConfigAsync(node, call.Token),
            node => SendAsync(call, node, RequestCode.UpdateBrokerConfig, settings),
            BrokerConf.Find));

    public static Task<PlannedChange<IReadOnlyList<SettingChange>, IReadOnlyList<SettingChange>>> OfNameServersAsync(
        OperationContext call, Settings settings) => PlanAsync(call, "name-server", call.Connection.NameServers, settings, new(
            node => call.Admin.NameServers.GetConfigAsync(node, call.Token),
            node => SendAsync(call, node, RequestCode.UpdateNamesrvConfig, settings),
            NameServerConf.Find));

    public static async Task<PlannedChange<IReadOnlyList<SettingChange>, IReadOnlyList<SettingChange>>> OfControllersAsync(
        OperationContext call, IReadOnlyList<string> addresses, Settings settings)
    {
        var change = await PlanAsync(call, "controller", addresses, settings, new(
            node => call.Admin.Controllers.GetConfigAsync(node, call.Token), node => WriteAsync(node, settings), static _ => null))
            .ConfigureAwait(false);
        // A request without settings changes nothing, and shows whether the controller takes changes at all.
        await WriteAsync(addresses[0], new Dictionary<string, string>()).ConfigureAwait(false);
        return change;

        async Task<string?> WriteAsync(string node, Settings values)
        {
            await call.Admin.Controllers.UpdateConfigAsync(node, values, call.Token).ConfigureAwait(false);
            return null;
        }
    }

    private static async Task<PlannedChange<IReadOnlyList<SettingChange>, IReadOnlyList<SettingChange>>> PlanAsync(
        OperationContext call, string name, IReadOnlyList<string> nodes, Settings settings, NodeKind kind)
    {
        // Each node must answer before the first one changes.
        var before = nodes.Zip(await Task.WhenAll(nodes.Select(kind.ReadAsync)).ConfigureAwait(false)).ToDictionary();
        foreach (var now in before.Values)
            foreach (var (key, value) in settings) Check(name, key, value, now, kind);
        return new(() => Task.FromResult(Rows(_ => settings, static _ => null)), async () =>
        {
            var (after, remarks) = (new ConcurrentDictionary<string, Settings>(), new ConcurrentDictionary<string, string?>());
            await ReadBack.OnEachAsync(call, "the settings were not changed on all nodes", nodes,
                async node => remarks[node] = await kind.WriteAsync(node).ConfigureAwait(false),
                async node => FirstIgnored(node, settings, after[node] = await kind.ReadAsync(node).ConfigureAwait(false)))
                .ConfigureAwait(false);
            return Rows(node => after[node], node => remarks[node]);
        });

        IReadOnlyList<SettingChange> Rows(Func<string, Settings> after, Func<string, string?> remark) =>
        [
            .. from node in nodes
               from key in settings.Keys
               select new SettingChange(node, key, SecretSettings.Mask(key, before[node][key]), SecretSettings.Mask(key, after(node)[key]),
                   RemarkOf(key, remark(node))),
        ];
    }

    private static void Check(string name, string key, string value, Settings now, NodeKind kind)
    {
        if (!now.TryGetValue(key, out var current))
            throw new OperationException(Refusals.NoSetting, name, key) { Nearest = UnknownKeys.Nearest(key, now.Keys) };
        if (Fixed.Contains(key) || now.GetValueOrDefault("configBlackList", "").Split(';').Contains(key))
            throw new OperationException(Refusals.FixedSetting, key, name);
        // The current value shows the type of a setting that the catalogue lacks.
        var problem = kind.Find(key) is { } known ? known.Check(value)
            : current is "true" or "false" ? (value.Trim() is "true" or "false" ? null : $"'{value}' is neither true nor false")
            : Number(current) is null ? null
            : Number(value) is null || (value.Contains('.') && !current.Contains('.')) ? $"'{value}' is no such number as {current}"
            : null;
        problem ??= WhyTablesAreLost(key, current, value.Trim());
        if (problem is not null) throw new OperationException(Refusals.WrongValue, key, problem);
    }

    /// <summary>Apache's broker saves a change in its file, and would start the next time without its tables.</summary>
    private static string? WhyTablesAreLost(string key, string current, string value)
    {
        if (key == TableSettings.EnableLmq && TableSettings.IsOn(value) && !TableSettings.IsOn(current))
        {
            return "the broker would start the next time without its offsets; set it in the AppHost, or stop the broker, copy "
                + $"config/{TableSettings.OffsetsFile} of its store to config/{TableSettings.LmqOffsetsFile}, and change its file";
        }

        return TableSettings.LosesData(key, current, value)
            ? "the broker would not find all of its offsets, topics, groups, accounts and messages; add a broker group that has this "
                + "value, and drain this one"
            : null;
    }

    private static OperationException? FirstIgnored(string node, Settings wanted, Settings shown) => wanted
        .Where(one => !AreSame(one.Value.Trim(), shown.GetValueOrDefault(one.Key, "").Trim()))
        .Select(one =>
            new OperationException(Refusals.NotInForce, node, one.Key, SecretSettings.Mask(one.Key, shown.GetValueOrDefault(one.Key, ""))))
        .FirstOrDefault();

    private static bool AreSame(string wanted, string shown) =>
        wanted.Equals(shown, StringComparison.OrdinalIgnoreCase) || (Number(wanted) is { } number && number == Number(shown));

    private static decimal? Number(string text) =>
        decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) ? number : null;

    /// <summary>Our brokers answer with <c>key: remark; key: remark</c>; Apache's say nothing.</summary>
    private static string? RemarkOf(string key, string? answer) =>
        answer?.Split("; ").FirstOrDefault(part => part.StartsWith(key + ": ", StringComparison.Ordinal))?[(key.Length + 2)..]
        ?? (ReadAtStart.Any(part => key.Contains(part, StringComparison.Ordinal)) ? NextStart : null);

    private static async Task<string?> SendAsync(OperationContext call, string node, int code, Settings settings) =>
        (await call.Admin.Calls.DemandAsync(node, code, null, call.Token, Encoding.UTF8.GetBytes(PropertiesFile.Write(settings)))
            .ConfigureAwait(false)).Remark;

    /// <param name="WriteAsync">Returns the remark of the node's answer.</param>
    private sealed record NodeKind(Func<string, Task<Settings>> ReadAsync, Func<string, Task<string?>> WriteAsync,
        Func<string, BrokerConfKey?> Find);
}
