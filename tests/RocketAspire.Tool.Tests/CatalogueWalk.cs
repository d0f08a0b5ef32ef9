using System.Text;
using RocketAspire.Client;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests;

/// <summary>Runs command lines on a cluster with the masters broker-a and broker-b, and checks each against the cluster's state.</summary>
internal sealed class CatalogueWalk(string nameServers) : IAsyncDisposable
{
    private static readonly string[] Groups = ["pulling", "popping", "reading", "copying"];

    private readonly RocketMQConnection _connection =
        new(new() { NameServers = NameServerList.Parse(nameServers), RequestTimeout = Eventually.Limit });
    private readonly TemporaryFolder _folder = new();
    private readonly Dictionary<string, string> _words = [];
    private PoppingClient _popper = null!;

    /// <summary>The state after the last line, if that line has changed nothing.</summary>
    private string? _unchanged;

    /// <summary>What each line did that breaks a rule.</summary>
    public List<string> Problems { get; } = [];

    public bool Is50 { get; private set; }

    public bool Is54 { get; private set; }

    private RocketMQAdmin Admin => new(_connection);

    /// <summary>
    /// Creates the topic Walked with eight messages, and a pulling, a popping and a Lite group as far as the release has them.
    /// </summary>
    public async Task PrepareAsync()
    {
        await DoneAsync("topic create Walked --queues 2");
        foreach (var group in Groups.Except(["reading"])) await DoneAsync("group create " + group);
        await DoneAsync("message send Walked x --key k --count 8");
        Is54 = (await RunAsync("topic create Chat --queues 1 --kind lite")).ExitCode == 0;
        Is50 = (await RunAsync("group mode popping Walked pop")).ExitCode == 0;
        if (Is54) await DoneAsync("group create reading --attribute lite.bind.topic=Chat --attribute lite.sub.wildcard=true");
        if (Is54) await DoneAsync("message send Chat x --lite-topic s1 --count 4");
        var master = (await Admin.Brokers.ListAsync(Ct)).First(static one => one is { BrokerName: "broker-a", IsMaster: true }).Address;
        var puller = new MessagePuller(_connection, "pulling");
        IReadOnlyList<MessageRecord> messages = [];
        await Eventually.TrueAsync("the messages", async () =>
            (messages = (await puller.PullAsync(master, "Walked", 0, 0, cancellationToken: Ct)).Messages).Count == 2);
        _words["ID"] = new RocketAspire.Operations.StoredMessage(messages[0]).Id;
        _words["FILE"] = _folder["topics.yml"];
        await File.WriteAllTextAsync(_words["FILE"], "topics:\n  - name: Applied\ngroups:\n  - name: applied\n    ordered: true\n", Ct);
        await DoneAsync("offset reset pulling Walked --to begin");
        // What a pulling client leaves behind.
        await Admin.Topics.CreateOrUpdateAsync(new() { TopicName = "%RETRY%pulling", ReadQueueNums = 1, WriteQueueNums = 1 },
            brokerNames: null, Ct);
        await Admin.Groups.SetOffsetAsync(master, "%RETRY%pulling", 0, "pulling", 0, Ct);
        await new PoppingClient(_connection, master, "Walked", "pulling").GiveUpAsync(messages[0]);
        _popper = new(_connection, master, "Walked", "popping");
        if (Is50) await _popper.JoinAsync();
        if (Is50) await _popper.GiveUpAsync((await _popper.PopAsync())[0]);
        await Eventually.TrueAsync("the routes", async () => (await Admin.GetTopicsAsync(Ct))
            .Count(static name => name is "%DLQ%pulling" or "%DLQ%popping" or "%RETRY%pulling") == (Is50 ? 3 : 2));
    }

    /// <summary>An Apache 4.9 broker creates this topic a minute after its start, which would look like the effect of a line.</summary>
    public Task WaitForHalfTopicAsync() => Eventually.TrueAsync(
        $"{TopicNames.TransHalf} on both masters",
        async () => await Admin.GetRouteAsync(TopicNames.TransHalf, Ct) is { QueueDatas.Count: 2 },
        TimeSpan.FromMinutes(2));

    /// <summary>Returns the number of messages that the popping group gets now.</summary>
    public async Task<int> PopAsync() => (await _popper.PopAsync()).Count;

    /// <summary>
    /// A dry run must end as the command does and change nothing. The command must change the cluster exactly when it says so.
    /// </summary>
    /// <param name="changes">Whether success shows in the state that this class reads.</param>
    public async Task CheckAsync(string line, int exitCode, bool changes = true)
    {
        // A broker closes the connection of a member that has sent no heartbeat for two minutes, and a walk can take longer.
        if (Is50) await _popper.JoinAsync();
        var words = line.Split(' ');
        var isChange = words[0] == "apply"
            || OperationCatalogue.All.Any(one => one.Noun == words[0] && one.Verb == words[1] && one.IsChange);
        var before = _unchanged ?? await StateAsync();
        _unchanged = null;
        if (isChange && await RunAsync(line + " --dry-run") is var dry)
        {
            if (dry.ExitCode != exitCode) Problems.Add($"{line} --dry-run: exit code {dry.ExitCode} instead of {exitCode}. {dry.Errors}");
            if (await StateAsync() is var after && after != before) Problems.Add($"{line} --dry-run has changed {Change(before, after)}");
        }

        var run = await RunAsync(line);
        if (run.ExitCode != exitCode) Problems.Add($"{line}: exit code {run.ExitCode} instead of {exitCode}. {run.Errors}");
        if (run.Errors.Contains("Exception", StringComparison.Ordinal) || (run.ExitCode > 1 && run.Errors.Length == 0))
            Problems.Add($"{line}: no plain error. {run.Errors}");
        if (isChange && run.ExitCode == 0 && changes)
            await Eventually.TrueAsync($"the effect of {line}", async () => await StateAsync() != before);
        else if (await StateAsync() is var now && now != before)
            Problems.Add($"{line} has changed {Change(before, now)}");
        else
            _unchanged = before;
    }

    public async ValueTask DisposeAsync()
    {
        await _connection.DisposeAsync();
        _folder.Dispose();
    }

    private static string Change(string before, string after)
    {
        var from = Math.Max(0, before.AsSpan().CommonPrefixLength(after) - 60);
        return $"'{string.Concat(before.Skip(from).Take(120))}' to '{string.Concat(after.Skip(from).Take(120))}'";
    }

    private Task<ToolRun> RunAsync(string line) => ToolRun.OfAsync(
        host => host with { IsInputRedirected = true, OpenStreams = () => (new MemoryStream("{\"body\":\"x\"}"u8.ToArray()), Stream.Null) },
        [.. line.Split(' ').Select(word => _words.GetValueOrDefault(word, word)), "-n", nameServers]);

    private async Task DoneAsync(string line) => (await RunAsync(line)).Succeeded(line);

    /// <summary>Reads the masters and the name server with the admin client alone.</summary>
    private async Task<string> StateAsync()
    {
        var state = new StringBuilder();
        foreach (var master in (await Admin.Brokers.ListAsync(Ct)).Where(static one => one.IsMaster).OrderBy(static one => one.BrokerName))
        {
            var tables =
                new[] { RequestCode.GetAllTopicConfig, RequestCode.GetAllSubscriptiongroupConfig, RequestCode.GetAllMessageRequestMode };
            foreach (var code in tables.Take(Is50 ? 3 : 2))
            {
                state.Append(Encoding.UTF8.GetString(
                    (await _connection.DemandAsync(master.Address, RemotingCommand.CreateRequest(code), Ct)).Body.Span));
            }

            state.Append((await Admin.Brokers.GetConfigAsync(master.Address, Ct))["fileReservedTime"]);
            foreach (var topic in (string[])["Walked", "Copied", "Chat", "%RETRY%pulling", "%RETRY%popping_Walked"])
            {
                for (var queue = 0; queue < 3; queue++)
                    state.Append(await Admin.GetMaxOffsetAsync(master.Address, topic, queue, Ct)).Append(' ');
            }
        }

        foreach (var group in Groups.Except(["popping"]))
        {
            state.AppendJoin(
                ' ', (await Admin.Groups.GetProgressAsync(group, null, Ct)).Queues.Select(static one => one.Value.ConsumerOffset));
        }

        state.AppendJoin(' ', (await Admin.GetRouteAsync("Walked", Ct))?.QueueDatas.OrderBy(static one => one.BrokerName)
            .Select(static one => one.Perm) ?? []);
        state.Append((await Admin.NameServers.GetConfigAsync(_connection.NameServers[0], Ct))["orderMessageEnable"]);
        return state.AppendJoin(' ', await Admin.NameServers.GetValuesAsync("WALK", Ct)).ToString();
    }
}
