using System.Runtime.ExceptionServices;
using System.Text;
using RocketAspire.Client.Common;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client.Admin;

internal sealed record AdminCalls(RocketMQConnection Connection, AdminScope Scope)
{
    public SilentNodes Silent { get; } = new(Connection.Options.Time);

    public ViewReader Views { get; } = new(Connection, Scope);

    /// <summary>Called for each broker group that a result omits. Null: a group that doesn't answer makes the call fail.</summary>
    public Action<BrokerEndpoint, Exception>? OnOmitted { get; init; }

    /// <summary>Whether a broker's refusal is a gap too, as long as another broker group answers.</summary>
    public bool SkipsRefusals { get; init; }

    public async Task<RemotingCommand> DemandAsync(
        string address,
        int code,
        ExtFields? fields,
        CancellationToken cancellationToken,
        byte[]? body = null
    )
    {
        var request = RemotingCommand.CreateRequest(code, fields, body ?? default(ReadOnlyMemory<byte>));
        return await Connection.DemandAsync(address, request, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Deletes a topic or group at a node that the name servers list as a master.</summary>
    /// <exception cref="RocketMQResponseException">The node refused, or has lost its lead since it registered.</exception>
    public async Task DeleteAtMasterAsync(string address, int code, ExtFields fields, CancellationToken cancellationToken)
    {
        var answer = await DemandAsync(address, code, fields, cancellationToken).ConfigureAwait(false);
        if (answer.Remark == SlaveRemarks.DeletionLeft)
            throw new RocketMQResponseException(address, code, ResponseCode.ServiceNotAvailable, answer.Remark);
    }

    public async Task<T> ReadAsync<T>(
        string address,
        int code,
        ExtFields? fields,
        ResponseBody.Decoder<T> decode,
        CancellationToken cancellationToken
    ) => ResponseBody.Read(address, code, await DemandAsync(address, code, fields, cancellationToken).ConfigureAwait(false), decode);

    public TableComparison TablesOf(string address, CancellationToken cancellationToken) => new(this, address, cancellationToken);

    /// <summary>Returns all broker groups for a change. One of a single topic needs no master that is known to lack the topic.</summary>
    public async Task<BrokerView> MastersForAsync(string? topic, CancellationToken cancellationToken)
    {
        var view = await Views.ReadAsync(cancellationToken).ConfigureAwait(false);
        var mayDropGaps = view.Gaps.Count > 0 && view.Masters.Count > 0;
        if (topic is null || !mayDropGaps) return view;
        var holders = await HoldersAsync(topic, cancellationToken).ConfigureAwait(false);
        return view with { Gaps = [.. view.Gaps.IntersectBy(holders.Groups, static gap => gap.Group)] };
    }

    /// <summary>Returns the view for what each node stores by itself. A missing slave of an expected group is a gap here too.</summary>
    public async Task<BrokerView> AllNodesAsync(CancellationToken cancellationToken)
    {
        var view = await Views.ReadAsync(cancellationToken).ConfigureAwait(false);
        if (view.Nodes is []) view.DemandGroups();
        List<ClusterGap> gaps = [.. view.Gaps];
        foreach (var expected in Scope.Expected())
        {
            // This also skips a group that the scope expects twice.
            if (gaps.Exists(gap => gap.Group == expected.Name)) continue;
            var registered = view.Nodes.Count(node => node.BrokerName == expected.Name);
            if (registered >= expected.Nodes) continue;
            var missing = ClusterGap.Of(expected.Name, $"has {expected.Nodes} nodes, and one is not registered", expected.Advice);
            gaps.Add(missing with { LacksOneNode = true });
        }

        return view with { Gaps = gaps };
    }

    /// <summary>Returns the broker groups that hold the topic, or may hold it.</summary>
    public async Task<BrokerView> HoldersAsync(string topic, CancellationToken cancellationToken) =>
        (await Views.OfTopicAsync(topic, cancellationToken).ConfigureAwait(false)).View;

    public async Task<long> OffsetAsync(string address, int code, ExtFields fields, CancellationToken cancellationToken) =>
        ResponseBody.Offset(address, code, await DemandAsync(address, code, fields, cancellationToken).ConfigureAwait(false));

    /// <summary>The settings of a broker or name server.</summary>
    public async Task<IReadOnlyDictionary<string, string>> SettingsAsync(string address, int code, CancellationToken cancellationToken) =>
        Properties(await DemandAsync(address, code, null, cancellationToken).ConfigureAwait(false));

    public Task UpdateSettingsAsync(
        string address, int code, IReadOnlyDictionary<string, string> settings, CancellationToken cancellationToken) =>
        DemandAsync(address, code, null, cancellationToken, Encoding.UTF8.GetBytes(PropertiesFile.Write(settings)));

    /// <summary>Returns refusals too.</summary>
    public ValueTask<RemotingCommand> AskAsync(string address, int code, ExtFields? fields, CancellationToken cancellationToken) =>
        Connection.AskAsync(address, RemotingCommand.CreateRequest(code, fields), cancellationToken);

    /// <summary>Reads a body of <c>key=value</c> lines.</summary>
    public static IReadOnlyDictionary<string, string> Properties(RemotingCommand answer)
    {
        var values = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var line in PropertiesFile.Parse(Encoding.UTF8.GetString(answer.Body.Span)).Lines) values[line.Key] = line.Value;
        return values;
    }

    /// <summary>Makes a change on each master and slave, and then fails if a group has no master.</summary>
    /// <remarks>A slave proves nothing about its master here: it may have the change from an earlier call that failed.</remarks>
    public async Task OnAllNodesAsync(string change, Func<string, Task> make, CancellationToken cancellationToken)
    {
        var view = await AllNodesAsync(cancellationToken).ConfigureAwait(false);
        await OnEachAsync(change, [.. view.Nodes.Select(static node => node.Address).Distinct()], make, view.Gaps).ConfigureAwait(false);
    }

    /// <summary>Makes a change on each node. A refusal doesn't stop the change on the other nodes.</summary>
    /// <param name="gaps">Broker groups that need the change too, and that it can't reach.</param>
    /// <exception cref="RocketMQPartialChangeException">A node refused the change or didn't answer, or there is a gap.</exception>
    public static async Task OnEachAsync(
        string change, IReadOnlyList<string> addresses, Func<string, Task> make, IEnumerable<ClusterGap>? gaps = null)
    {
        var failures = await Task.WhenAll(addresses.Select(address => TryAsync(make, address))).ConfigureAwait(false);
        List<string> changed = [];
        List<(string Address, Exception Reason)> failed = [];
        foreach (var gap in gaps ?? []) failed.Add((gap.LacksOneNode ? gap.Subject : gap.Group, gap.Reason));
        foreach (var (address, failure) in addresses.Zip(failures))
        {
            if (failure is null) changed.Add(address);
            else failed.Add((address, failure));
        }

        if (failed.Count > 0) throw new RocketMQPartialChangeException(change, changed, failed);
    }

    /// <summary>
    /// Queries all groups in parallel, and reports the gaps. When a broker doesn't answer, another broker of its group is queried.
    /// </summary>
    /// <exception cref="RemotingTimeoutException">No broker of a group answers (or another exception of the remoting layer) and gaps aren't
    /// allowed, or no broker answers at all.</exception>
    public async Task<IReadOnlyList<T>> FromEachAsync<T>(BrokerView view, Func<BrokerEndpoint, Task<T>> ask)
    {
        var answers = await FromGroupsAsync(view.Nodes.GroupBy(static node => node.BrokerName), ask).ConfigureAwait(false);
        Report(view.Gaps);
        return answers;
    }

    /// <summary>Queries each of these nodes, for what no other node of its group can tell.</summary>
    /// <inheritdoc cref="FromEachAsync"/>
    public Task<IReadOnlyList<T>> FromEachNodeAsync<T>(IEnumerable<BrokerEndpoint> nodes, Func<BrokerEndpoint, Task<T>> ask) =>
        FromGroupsAsync(nodes.Chunk(1), ask);

    /// <summary>Reads a table of each broker group, and returns the entries by their name and then by the group's name.</summary>
    public async Task<SortedDictionary<string, Dictionary<string, TEntry>>> JoinTablesAsync<TTable, TEntry>(
        Func<TableComparison, Task<TTable>> read, Func<TTable, IEnumerable<KeyValuePair<string, TEntry>>> entriesOf,
        CancellationToken cancellationToken)
    {
        var view = await Views.ReadAsync(cancellationToken).ConfigureAwait(false);
        var tables = await FromEachAsync(view, async node =>
            (node.BrokerName, await read(TablesOf(node.Address, cancellationToken)).ConfigureAwait(false))).ConfigureAwait(false);
        var joined = new SortedDictionary<string, Dictionary<string, TEntry>>(StringComparer.Ordinal);
        foreach (var (broker, table) in tables)
        {
            foreach (var (name, entry) in entriesOf(table))
            {
                if (!joined.TryGetValue(name, out var entries)) joined[name] = entries = new(StringComparer.Ordinal);
                entries[broker] = entry;
            }
        }

        return joined;
    }

    public void Report(IEnumerable<ClusterGap> gaps)
    {
        foreach (var gap in gaps)
        {
            if (gap.IsWholeGroup && OnOmitted is not null) OnOmitted(new(Scope.Cluster ?? "", gap.Group, 0, Address: ""), gap.Reason);
            else if (Scope.OnGap is not null) Scope.OnGap(gap);
            else if (gap.HasStandIn) Connection.AdminWarnings.Add($"{gap.Reason.Message}; other nodes of {gap.Group} may be behind");
            else Connection.AdminWarnings.Add(gap.Reason.Message);
        }
    }

    /// <summary>Returns the first broker of each group that hasn't recently failed to answer.</summary>
    public IEnumerable<BrokerEndpoint> Serving(BrokerView view) =>
        SilentLast(view.Nodes).DistinctBy(static node => node.BrokerName);

    public static bool IsRefusal(Exception e) => Failures.IsCluster(e);

    public List<BrokerEndpoint> SilentLast(IEnumerable<BrokerEndpoint> nodes) =>
        [.. nodes.OrderBy(node => Silent.Why(node.Address) is not null)];

    private static async Task<Exception?> TryAsync(Func<string, Task> make, string address)
    {
        try
        {
            await make(address).ConfigureAwait(false);
            return null;
        }
        catch (Exception e) when (IsRefusal(e))
        {
            return e;
        }
    }

    private async Task<IReadOnlyList<T>> FromGroupsAsync<T>(
        IEnumerable<IEnumerable<BrokerEndpoint>> groups, Func<BrokerEndpoint, Task<T>> ask)
    {
        var answers = await Task.WhenAll(groups.Select(group => FromGroupAsync([.. group], ask))).ConfigureAwait(false);
        var failed = answers.Where(static answer => answer.Failure is not null).ToList();
        var mayOmit = OnOmitted is not null && failed.Count < answers.Length;
        if (failed.Count > 0 && !mayOmit) ExceptionDispatchInfo.Throw(failed[0].Failure!);
        foreach (var (node, _, failure) in failed) OnOmitted!(node, failure!);
        return [.. answers.Where(static answer => answer.Failure is null).Select(static answer => answer.Answer!)];
    }

    private async Task<(BrokerEndpoint Node, T? Answer, Exception? Failure)> FromGroupAsync<T>(
        IReadOnlyList<BrokerEndpoint> group, Func<BrokerEndpoint, Task<T>> ask)
    {
        var first = group[0];
        var earlier = Silent.Why(first.Address);
        Exception? failure = null;
        foreach (var node in SilentLast(group))
        {
            // Callers that allow gaps poll often. Skipping known silent brokers saves them the same timeout each time.
            if (OnOmitted is not null && Silent.Why(node.Address) is { } known)
            {
                failure ??= known;
                continue;
            }

            try
            {
                var answer = await ask(node).ConfigureAwait(false);
                var standsInForMaster = first.IsMaster && node != first;
                var why = earlier ?? failure;
                if (standsInForMaster && why is not null) Report([new(node.BrokerName, why, HasStandIn: true)]);
                return (node, answer, null);
            }
            catch (Exception e) when (Failures.IsTransport(e))
            {
                Silent.Note(node.Address, e);
                failure ??= e;
            }
            catch (RocketMQException) when (node != first && (failure ?? earlier) is not null)
            {
                // The other broker doesn't support this request. The caller needs the first broker's failure.
                failure ??= earlier;
            }
            catch (RocketMQResponseException e) when (SkipsRefusals)
            {
                return (node, default, e);
            }
        }

        return (first, default, failure);
    }
}
