using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Operations;
using RocketAspire.Tool.Output;

namespace RocketAspire.Tool.Operations;

internal static class BrokerOperations
{
    private const string Noun = "broker";

    private static readonly Input<string> Broker = Inputs.Target("broker", "the broker group, which means its master, or an address ip:port", InputSubject.Broker);
    private static readonly Input<string> Brokers = Inputs.Many("broker", "only this broker group; repeat it for several", InputSubject.Broker);
    private static readonly Input<string> Nodes =
        Inputs.Target("broker", "the broker group, which means all its nodes, or an address ip:port", InputSubject.Broker);
    private static readonly Input<string> Filter = Inputs.Text("filter", "only settings whose name contains this text");
    private static readonly Input<KeyValuePair<string, string>> Settings =
        Inputs.Pairs("setting", "name=value as in broker.conf; several are possible").AsArgument();

    private static readonly Input<string> Writable =
        Inputs.Choice("state", "on: producers may send to it; off: they use the other brokers", "on", "off").AsArgument();

    private static readonly Input<string> What =
        Inputs.Choice("what", "queues: those without messages; log: files past their retention time", "queues", "log").AsArgument();

    public static IReadOnlyList<Operation> Operations { get; } =
    [
        new(Noun, "list", "Lists brokers with their role, version, rates and disk usage.", ListAsync),
        new(Noun, "show", "Shows a broker's state and its replication.", ShowAsync) { Inputs = [Broker] },
        new(Noun, "epochs", "Shows under which masters a broker's log was written, in controller mode.", EpochsAsync) { Inputs = [Nodes] },
        new(Noun, "config", "Shows the settings that a broker uses.", ConfigAsync) { Inputs = [Broker, Filter] },
        new(Noun, "set", "Changes settings of a running broker.", SetAsync) { Inputs = [Broker, Settings] },
        new(Noun, "writable", "Takes a broker group out of producers' routes, or back in.", WritableAsync) { Inputs = [Broker, Writable] },
        DrainOperation.Instance,
        new(Noun, "clean", "Deletes expired files of a broker now.", CleanAsync) { Inputs = [What, Brokers, Consent.Yes] },
        new(Noun, "producers", "Lists connected producers by group.", ProducersAsync) { Inputs = [Brokers] },
        new(Noun, "stats", "Shows how many messages each topic received and each group consumed.", TopicRates.ReadAsync),
    ];

    private static async Task<IAnswer> ListAsync(OperationCall call)
    {
        var brokers = await call.Admin.Brokers.ListAsync(call.Token);
        var table = new AnswerTable("no broker is registered; check that brokers run and know this name server",
            "broker", "id", "role", "address", "cluster", "version", "inPerSecond", "outPerSecond", "disk", "writable");
        foreach (var (broker, info) in await call.FromEachAsync(brokers, one => StateAsync(call, one)))
        {
            table.Add(broker.BrokerName, broker.BrokerId, broker.IsMaster ? "master" : "slave", broker.Address, broker.Cluster,
                info?.GetValueOrDefault("brokerVersionDesc"), Rounded(info?.PutRate), Rounded(info?.GetRate),
                info?.DiskUsed is { } used ? FormattableString.Invariant($"{used * 100:0}%") : AtLeast.Unknown,
                info is null ? null : broker.IsMaster ? await BrokerOps.IsWritableAsync(call, broker) : false);
        }

        return table;
    }

    /// <summary>Returns the runtime information; it is empty when a broker that runs doesn't answer this expensive request.</summary>
    private static async Task<IReadOnlyDictionary<string, string>> StateAsync(OperationCall call, BrokerEndpoint broker)
    {
        await call.Admin.Brokers.GetConfigAsync(broker.Address, call.Token);
        try
        {
            return await BrokerRuntime.ReadAsync(call.Connection, broker.Address, call.Token);
        }
        catch (Exception e) when (AdminCalls.IsRefusal(e))
        {
            call.Note($"{broker.BrokerName} ({broker.Address}) runs, but its version, rates and disk usage are unknown: {e.Message}");
            return new Dictionary<string, string>();
        }
    }

    private static async Task<IAnswer> ShowAsync(OperationCall call)
    {
        var broker = await Lookup.BrokerAsync(call, call.Need(Broker));
        var info = await StateAsync(call, broker);
        var facts = new AnswerFacts().With("broker", broker.BrokerName).With("id", broker.BrokerId).With("address", broker.Address);
        // Brokers before 5.0 don't know the request.
        if (await call.Admin.Brokers.GetHaStatusAsync(broker.Address, call.Token) is { } replication)
        {
            if (replication.Client is { MasterAddress: { } master }) facts.With("replicatesFrom", master);
            var slaves = new AnswerTable("no slave is connected", "slave", "inSync", "bytesBehind");
            foreach (var slave in replication.Connections) slaves.Add(slave.Address, slave.InSync, slave.Diff);
            if (replication.Connections.Count > 0) facts.With("slaves", slaves);
        }

        return facts.With("state", new SortedDictionary<string, string>(info.ToDictionary(StringComparer.Ordinal), StringComparer.Ordinal));
    }

    private static async Task<IAnswer> EpochsAsync(OperationCall call)
    {
        var one = await Lookup.BrokerAsync(call, call.Need(Nodes));
        var all = (await call.ViewAsync()).Nodes;
        var nodes = one.Address == call.Need(Nodes) ? [one] : all.Where(broker => broker.BrokerName == one.BrokerName);
        var table = new AnswerTable("the log is empty", "broker", "id", "address", "epoch", "beginOffset", "endOffset");
        foreach (var (broker, log) in await call
            .FromEachAsync(nodes, node => call.Admin.Brokers.GetEpochsAsync(node.Address, call.Token)))
        {
            for (var i = 0; i < log?.Epochs.Count; i++)
            {
                var (epoch, begin) = log.Epochs[i];
                var end = i + 1 < log.Epochs.Count ? log.Epochs[i + 1].StartOffset : log.MaxOffset;
                table.Add(broker.BrokerName, broker.BrokerId, broker.Address, epoch, begin, end);
            }
        }

        return table;
    }

    private static async Task<IAnswer> ConfigAsync(OperationCall call)
    {
        var broker = await Lookup.BrokerAsync(call, call.Need(Broker));
        return SettingsTable(await call.Admin.Brokers.GetConfigAsync(broker.Address, call.Token), call.Get(Filter));
    }

    public static AnswerTable SettingsTable(IReadOnlyDictionary<string, string> settings, string? filter)
    {
        var table = new AnswerTable("there is no such setting", "setting", "value");
        foreach (var (name, value) in settings)
        {
            if (filter is null || name.Contains(filter, StringComparison.OrdinalIgnoreCase))
                table.Add(name, SecretSettings.Mask(name, value));
        }

        return table;
    }

    private static async Task<Proposal> SetAsync(OperationCall call)
    {
        var broker = await Lookup.BrokerAsync(call, call.Need(Broker));
        // The group's name means its master, not a slave that stands in for it.
        if (broker.Address != call.Need(Broker)) await Lookup.AllMastersAsync(call, [broker.BrokerName]);
        var change = await SettingOps.OfBrokerAsync(call, broker.BrokerName, broker.Address, call.Table(Settings));
        var others = (await call.ViewAsync()).Nodes
            .Where(one => one.BrokerName == broker.BrokerName && one.Address != broker.Address).Select(static one => one.Address).ToList();
        if (others.Count > 0)
        {
            call.Note(
                $"the other nodes of {broker.BrokerName} keep their settings; change each by its address: {string.Join(", ", others)}");
        }

        var settings = $"settings of {broker.BrokerName} ({broker.Address})";
        return change.Present(
            rows => new AnswerFacts($"would change {settings}").With("settings", PreviewTable(rows)),
            rows => new AnswerFacts($"changed {settings}").With("settings", ResultTable(rows)));
    }

    public static AnswerTable PreviewTable(IEnumerable<SettingChange> changes) =>
        new AnswerTable("nothing changes", "setting", "now", "then", "node", "remark")
            .With(changes, static one => [one.Key, one.Before, one.After, one.Node, one.Remark]);

    public static AnswerTable ResultTable(IEnumerable<SettingChange> changes) =>
        new AnswerTable("nothing has changed", "setting", "before", "value", "node", "remark")
            .With(changes, static one => [one.Key, one.Before, one.After, one.Node, one.Remark]);

    private static async Task<Proposal> WritableAsync(OperationCall call)
    {
        var broker = await Lookup.BrokerAsync(call, call.Need(Broker));
        var isOn = call.Need(Writable) == "on";
        var until = isOn ? "" : ", and send again when it restarts or its topics change";
        return (await BrokerOps.SetWritableAsync(call, broker.BrokerName, isOn)).Present(
            $"would {(isOn ? "let producers send to" : "keep producers from sending to")} {broker.BrokerName}; its messages stay readable",
            new AnswerFacts(
                $"producers {(isOn ? "may send" : "no longer send")} to {broker.BrokerName}; they learn it within 30 seconds{until}")
                .With("nameServers", call.Connection.NameServers));
    }

    private static async Task<Proposal> CleanAsync(OperationCall call)
    {
        // The group's name means its master, not a slave that stands in for it.
        if (call.All(Brokers).Where(static name => !name.Contains(':', StringComparison.Ordinal)).ToList() is [_, ..] groups)
            await Lookup.AllMastersAsync(call, groups);
        var brokers = await (call.Has(Brokers) ? Lookup.MastersAsync(call, call.All(Brokers)) : Lookup.AllMastersAsync(call, []));
        var isLog = call.Need(What) == "log";
        var files = isLog
            ? "log files whose retention time (fileReservedTime) has passed, with the messages in them"
            : "queue files whose messages are gone; Apache's brokers restart an emptied queue at offset 0, so its groups miss new messages "
                + "until you reset their offsets";
        // Brokers delete in the background, and their answer names no file.
        return new PlannedChange(
            () => AdminCalls.OnEachAsync("not all brokers clean", [.. brokers.Select(static one => one.Address)], address =>
            isLog ? call.Admin.Brokers.DeleteExpiredLogAsync(address, call.Token)
                : call.Admin.Brokers.CleanExpiredQueuesAsync(address, call.Token)))
            .Present(new AnswerFacts($"would delete {files}") { Loss = Unread.Unknown },
                new AnswerFacts($"the brokers now look for {files}").With("brokers", brokers.Select(static broker => broker.BrokerName)))
            .AskingFirst(call);
    }

    private static async Task<IAnswer> ProducersAsync(OperationCall call)
    {
        var brokers = await Lookup.MastersAsync(call, call.All(Brokers));
        var table = new AnswerTable("no producer is connected", "group", "client", "address", "language", "broker");
        foreach (var (broker, answer) in await call
            .FromEachAsync(brokers, one => call.Admin.Brokers.GetProducersAsync(one.Address, call.Token)))
        {
            foreach (var (group, clients) in answer?.Groups ?? [])
                foreach (var client in clients) table.Add(group, client.ClientId, client.RemoteIp, client.Language, broker.BrokerName);
        }
        return table;
    }

    private static object Rounded(double? rate) => rate is { } known ? Math.Round(known, 2) : AtLeast.Unknown;
}
