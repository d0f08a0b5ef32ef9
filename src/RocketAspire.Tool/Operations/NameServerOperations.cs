using RocketAspire.Client;
using RocketAspire.Client.Common;
using RocketAspire.Operations;
using RocketAspire.Platform;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Tool.Output;

namespace RocketAspire.Tool.Operations;

internal static class NameServerOperations
{
    private const string Noun = "name-server";

    private static readonly Input<KeyValuePair<string, string>> Settings =
        Inputs.Pairs("setting", "name=value as in namesrv.conf; several are possible").AsArgument();

    private static readonly Input<string> Space = Inputs.Target("space", "the namespace of the values, such as ORDER_TOPIC_CONFIG");
    private static readonly Input<string> Key = Inputs.Target("key", "the value's name");
    private static readonly Input<string> Value = Inputs.Target("value", "the new value");

    public static IReadOnlyList<Operation> Operations { get; } =
    [
        new(Noun, "list", "Lists the name servers, and how many brokers each of them knows.", ListAsync),
        new(Noun, "config", "Shows the settings of each name server.", ConfigAsync),
        new(Noun, "set", "Changes settings of all name servers.", SetAsync) { Inputs = [Settings] },
        new(Noun, "values", "Lists the values of a namespace.", ValuesAsync) { Inputs = [Space] },
        new(Noun, "put-value", "Sets a value on all name servers.", PutAsync) { Inputs = [Space, Key, Value] },
        new(Noun, "delete-value", "Deletes a value on all name servers.", DeleteAsync) { Inputs = [Space, Key] },
    ];

    private static async Task<IAnswer> ListAsync(OperationCall call)
    {
        var table = new AnswerTable("none", "nameServer", "answers", "clusters", "brokers");
        var isAny = false;
        foreach (var address in call.Session.Connection.NameServers)
        {
            try
            {
                var info = await call.Admin.GetClusterInfoAsync(address, call.Token);
                table.Add(address, true, info.ClusterAddrTable.Keys,
                    info.BrokerAddrTable.Values.Sum(static group => group.BrokerAddrs.Count));
                isAny = true;
            }
            catch (Exception e) when (Failures.IsTransport(e))
            {
                call.Session.AddGap(new(address, e));
                table.Add(address, false, null, null);
            }
        }

        // Of a cluster that is gone altogether, the usual error says more than a table.
        if (!isAny) await call.Admin.GetClusterInfoAsync(call.Token);
        return table;
    }

    private static Task<IAnswer> ConfigAsync(OperationCall call) =>
        SettingsOfAsync(call, "nameServer", call.Connection.NameServers, one => call.Admin.NameServers.GetConfigAsync(one, call.Token));

    /// <summary>The settings of name servers or controllers, with their addresses in the first column.</summary>
    public static async Task<IAnswer> SettingsOfAsync(
        OperationCall call, string column, IReadOnlyList<string> addresses, Func<string, Task<IReadOnlyDictionary<string, string>>> read)
    {
        var table = new AnswerTable("none", column, "setting", "value");
        foreach (var (address, settings) in await call.FromEachAsync(addresses, read))
        {
            foreach (var (name, value) in settings) table.Add(address, name, SecretSettings.Mask(name, value));
        }
        return table;
    }

    private static async Task<Proposal> SetAsync(OperationCall call) =>
        (await SettingOps.OfNameServersAsync(call, call.Table(Settings))).Present(
            rows => new AnswerFacts("would change settings of all name servers").With("settings", BrokerOperations.PreviewTable(rows)),
            rows => new AnswerFacts("changed settings").With("nameServers", call.Connection.NameServers)
                .With("settings", BrokerOperations.ResultTable(rows)));

    private static async Task<IAnswer> ValuesAsync(OperationCall call)
    {
        var table = new AnswerTable($"the namespace {call.Need(Space)} has no values", "key", "value");
        var values = await call.Admin.NameServers.GetValuesAsync(call.Need(Space), call.Token);
        foreach (var (key, value) in values) table.Add(key, value);
        return table;
    }

    private static async Task<Proposal> PutAsync(OperationCall call)
    {
        var (key, value) = (call.Need(Key), call.Need(Value));
        var table = new AnswerTable("nothing changes", "setting", "now", "then", "node")
            .With(call.Connection.NameServers.Zip(await ReadAllAsync(call)), one =>
            [key, one.Second, value, one.First]);
        return Change(call, value, () => call.Admin.NameServers.SetValueAsync(call.Need(Space), key, value, call.Token)).Present(
            new AnswerFacts("would set a value on all name servers").With("values", table),
            new AnswerFacts($"set {key}").With("nameServers", call.Connection.NameServers));
    }

    private static async Task<Proposal> DeleteAsync(OperationCall call)
    {
        var (space, key) = (call.Need(Space), call.Need(Key));
        var value = (await ReadAllAsync(call)).FirstOrDefault(static one => one is not null)
            ?? throw ToolException.NotFound($"{space} has no value {key}; see rocketmq name-server values {Shell.Word(space)}");
        return Change(call, null, () => call.Admin.NameServers.DeleteValueAsync(space, key, call.Token)).Present(
            new AnswerFacts("would delete a value on all name servers").With("key", key).With("value", value),
            new AnswerFacts($"deleted {key}").With("nameServers", call.Connection.NameServers));
    }

    private static PlannedChange Change(OperationCall call, string? wanted, Func<Task> make) => new(async () =>
    {
        await make();
        await ReadBack.CheckEachAsync(call, $"{call.Need(Key)} was not changed on all name servers", call.Connection.NameServers,
            async address =>
                ReadBack.FirstDifference(address, (call.Need(Key), wanted, await ReadAsync(call, address))));
    });

    /// <summary>Name servers don't copy values from each other, so each must answer before the first one changes.</summary>
    private static Task<string?[]> ReadAllAsync(OperationCall call) =>
        Task.WhenAll(call.Connection.NameServers.Select(address => ReadAsync(call, address)));

    private static async Task<string?> ReadAsync(OperationCall call, string address)
    {
        var request =
            RemotingCommand.CreateRequest(RequestCode.GetKvConfig, new() { { "namespace", call.Need(Space) }, { "key", call.Need(Key) } });
        var answer = await call.Connection.AskAsync(address, request, call.Token);
        return answer.Code is ResponseCode.Success or ResponseCode.QueryNotFound
            ? answer.ExtFields["value"]
            : throw new RocketMQResponseException(address, request.Code, answer.Code, answer.Remark);
    }
}
