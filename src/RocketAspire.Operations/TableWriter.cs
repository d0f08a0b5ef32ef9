using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Operations;

internal interface ITableWrite<TEntry>
{
    BrokerEndpoint Master { get; }

    Task SendAsync(OperationContext call);

    void WriteListItem(FastJsonWriter json);

    /// <summary>Returns what the master's table doesn't show of this write; null when it shows all.</summary>
    OperationException? Missing(IReadOnlyDictionary<string, TEntry> table);
}

/// <summary>Changes topics or groups. A broker stores its whole table for each request, so entries travel in lists if possible.</summary>
/// <remarks>
/// Brokers take lists of topics from 5.3.0 on, and of groups from 5.3.1 on. Deletions, routes, the ranges of queues and offsets need a
/// request for each item.
/// </remarks>
/// <param name="listField">The field of the list request's body.</param>
internal sealed class TableWriter<TEntry>(
    int listCode, string listField, ApacheRelease firstWithLists,
    Func<OperationContext, string, Task<IReadOnlyDictionary<string, TEntry>>> readAsync)
{
    /// <summary>With <c>enableSingleTopicRegister</c>, a broker registers one topic after the other before it answers.</summary>
    private const int MostInList = 250;

    /// <exception cref="RocketMQPartialChangeException">A master refused a change, didn't answer, or doesn't show it.</exception>
    public Task WriteAsync(OperationContext call, string failure, IEnumerable<ITableWrite<TEntry>> writes)
    {
        var byMaster = writes.ToLookup(static one => one.Master.Address);
        return ReadBack.OnEachAsync(
            call, failure, byMaster.Select(static one => one.Key), address => SendAsync(call, address, [.. byMaster[address]]), CheckAsync);

        async Task<OperationException?> CheckAsync(string address)
        {
            var table = await readAsync(call, address).ConfigureAwait(false);
            return byMaster[address].Select(one => one.Missing(table)).FirstOrDefault(static problem => problem is not null);
        }
    }

    /// <summary>Throws when a master still has one of the deleted entries.</summary>
    public Task ConfirmDeletionAsync(OperationContext call, string noun, IEnumerable<BrokerEndpoint> masters, IReadOnlyList<string> names)
    {
        var failure = $"{(names is [var only] ? $"{noun} {only}" : $"a {noun}")} was deleted, but a client may have created it again";
        return ReadBack.CheckEachAsync(call, failure, masters.Select(static one => one.Address), async address =>
        {
            var table = await readAsync(call, address).ConfigureAwait(false);
            return names.FirstOrDefault(table.ContainsKey) is { } left ? new(Refusals.StillThere, address, left) : null;
        });
    }

    private async Task SendAsync(OperationContext call, string address, List<ITableWrite<TEntry>> writes)
    {
        // The account may not read settings or users.
        if (writes.Count == 1 || !await TakesListsAsync(call, address).UnlessRefusedAsync().ConfigureAwait(false))
        {
            await call.ChangeEachAsync(writes, one => one.SendAsync(call)).ConfigureAwait(false);
            return;
        }

        foreach (var list in writes.Chunk(MostInList))
        {
            var answer = await call.Connection.AskAsync(address, RequestOf(list), call.Token).ConfigureAwait(false);
            // A service may lack the request. After any other refusal, the entry that caused it fails again.
            if (answer.Code != ResponseCode.Success) await call.ChangeEachAsync(list, one => one.SendAsync(call)).ConfigureAwait(false);
            else Array.ForEach(list, _ => call.Advance());
        }

        // Apache's brokers drop a whole list, and answer with success, when one of its topics already has the wanted settings.
        var table = await readAsync(call, address).ConfigureAwait(false);
        await call.ChangeEachAsync(writes.Where(one => one.Missing(table) is not null), one => one.SendAsync(call)).ConfigureAwait(false);
    }

    private async Task<bool> TakesListsAsync(OperationContext call, string address)
    {
        var setup = await BrokerSetup.ReadAsync(call.Connection, address, call.Token).ConfigureAwait(false);
        if (setup.Release < firstWithLists) return false;
        if (setup.IsEngine) return true;
        // Apache's brokers check no permission for the entries of a list, so only an account that may change all of them sends one.
        if (IsOn(setup, BrokerConf.AclEnable)) return false;
        if (!IsOn(setup, AuthConf.AuthorizationEnabled)) return true;
        if (call.Connection.Options.Credentials is not { } account) return false;
        var user = await call.Admin.Users.GetAsync(address, account.AccessKey, call.Token).ConfigureAwait(false);
        return UserInfo.Super.Equals(user?.UserType, StringComparison.OrdinalIgnoreCase);

        static bool IsOn(BrokerSetup setup, BrokerConfKey key) => TableSettings.IsOn(setup.Settings.GetValueOrDefault(key.Name, ""));
    }

    private RemotingCommand RequestOf(IEnumerable<ITableWrite<TEntry>> list)
    {
        var json = new FastJsonWriter();
        json.StartObject();
        json.Key(listField);
        json.StartArray();
        foreach (var write in list) write.WriteListItem(json);
        json.EndArray();
        json.EndObject();
        return RemotingCommand.CreateRequest(listCode, null, json.ToArray());
    }
}
