using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Client.Common;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Operations.Replicas;

/// <summary>
/// Has the controllers elect another master. An old master of Apache acknowledges until it learns of the election, and then drops what its
/// successor lacks. So it gets a <see cref="SendFence"/> first, and the successor copies the rest of its log.
/// </summary>
/// <remarks>
/// On 5.5.0, a master that refuses the fence, or a successor that stays behind, prevents the election. The engine needs no fence.
/// </remarks>
/// <param name="controller">The one that leads.</param>
internal sealed class MasterElection(OperationContext call, string controller, string cluster, GroupReplicas group, ReplicaIdentity next)
{
    private static readonly TimeSpan BetweenLooks = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan ForSync = TimeSpan.FromSeconds(45);

    private readonly TimeProvider _time = call.Connection.Options.Time;
    private readonly List<string> _unfinished = [];

    /// <summary>Whether an election without the fence is known to lose messages.</summary>
    private bool _needsFence;

    /// <summary>Null unless the old master may have a fence.</summary>
    private SendFence? _fence;

    /// <summary>Turns the address with which a broker registers into one that this machine reaches.</summary>
    public Func<string, string> Reach { get; init; } = static address => address;

    /// <summary>
    /// Whether the caller stops the old master next, and later ends the successor's <see cref="RetryPause"/>. A replica may copy from the
    /// old master until that stop, so a wait for the replicas would only make the outage longer.
    /// </summary>
    public bool StopsOldMaster { get; init; }

    /// <returns>What the election has left wrong, each with its next step.</returns>
    /// <exception cref="OperationException">The election would lose messages.</exception>
    public async Task<IReadOnlyList<string>> RunAsync()
    {
        try
        {
            await ElectWithPausesAsync().ConfigureAwait(false);
            if (!StopsOldMaster) await AwaitSyncAsync().ConfigureAwait(false);
            return _unfinished;
        }
        catch
        {
            _unfinished.ForEach(call.Note);
            throw;
        }
    }

    private async Task ElectWithPausesAsync()
    {
        var master = string.IsNullOrEmpty(group.MasterAddress) ? null : Reach(group.MasterAddress);
        var successor = Reach(next.Address);
        var pauses = new RetryPauses(call);
        try
        {
            // The old master refuses writes behind its fence, and the new one until its replicas have joined it.
            await pauses.BeginAsync(master is null ? [successor] : [successor, master]).ConfigureAwait(false);
            await ElectBehindFenceAsync(master).ConfigureAwait(false);
            if (StopsOldMaster) pauses.Leave(successor);
            else await pauses.AwaitReplicasAsync(successor).ConfigureAwait(false);
        }
        finally
        {
            _unfinished.AddRange(await pauses.EndAsync(fenced: _fence?.Address).ConfigureAwait(false));
        }
    }

    /// <summary>A replica of Apache can stay with the former master until its restart.</summary>
    private async Task AwaitSyncAsync()
    {
        var start = _time.GetTimestamp();
        while (true)
        {
            var isLast = _time.GetElapsedTime(start) >= ForSync;
            var behind = await FallenBehindAsync().ConfigureAwait(false);
            if (behind.Count == 0) return;
            if (isLast)
            {
                _unfinished.AddRange(behind.Select(static one => $"replica {one.BrokerId} at {one.Address} stays out of sync, so restart "
                    + "that broker; in a published cluster, rocketmq restart with its folder does that"));
                return;
            }

            await Task.Delay(BetweenLooks, _time, call.Token).ConfigureAwait(false);
        }
    }

    /// <returns>The running replicas that were in sync before the election, and aren't now.</returns>
    private async Task<List<ReplicaIdentity>> FallenBehindAsync()
    {
        var groups = await call.Admin.Controllers.GetReplicasAsync(controller, [next.BrokerName], call.Token).ConfigureAwait(false);
        var notInSync = groups.GetValueOrDefault(next.BrokerName)?.NotInSync ?? [];
        return [.. notInSync.Where(one => one.IsAlive && group.InSync.Any(before => before.BrokerId == one.BrokerId))];
    }

    private async Task ElectBehindFenceAsync(string? master)
    {
        try
        {
            if (master is not null) await PrepareAsync(master).ConfigureAwait(false);
            call.Token.ThrowIfCancellationRequested();
            await ElectAsync().ConfigureAwait(false);
        }
        catch
        {
            await RestoreAsync().ConfigureAwait(false);
            throw;
        }

        var notDemoted = await WhyNotDemotedAsync().ConfigureAwait(false);
        if (notDemoted is null) await RestoreAsync().ConfigureAwait(false);
        else _unfinished.Add(notDemoted);
    }

    /// <summary>An election is also the way to replace a master that hangs, so silence stops it only if a stop replaces that one.</summary>
    private async Task PrepareAsync(string master)
    {
        try
        {
            await RaiseFenceAsync(master).ConfigureAwait(false);
            if (_fence is not null && group.InSync.Contains(next)) await AwaitCopyAsync(master).ConfigureAwait(false);
        }
        catch (Exception e) when (Failures.IsTransport(e) ? StopsOldMaster : e is RocketMQException && _needsFence)
        {
            throw new OperationException(Refusals.UnsafeElection, next.BrokerName, e.Message);
        }
        catch (Exception e) when (Failures.IsCluster(e))
        {
            call.Note($"the election may lose the last messages that {master} acknowledges: {e.Message}");
        }
    }

    private async Task RaiseFenceAsync(string master)
    {
        // A refusal tells the release too.
        var request = RemotingCommand.CreateRequest(RequestCode.GetBrokerConfig);
        var answer = await call.Connection.AskAsync(master, request, call.Token).ConfigureAwait(false);
        if (ApacheRelease.OfResponse(answer) is not { } release) return;
        _needsFence = ReleaseDefects.ElectionLosesMessages.Affects(release);
        answer.Demand(master, request.Code);

        // The engine hands its role over without a loss.
        var setup = new BrokerSetup(AdminCalls.Properties(answer), release);
        if (setup.IsEngine) return;
        _fence = new(master, SendFence.ReplicasNeeded(setup.Settings.GetValueOrDefault));
        try
        {
            await _fence.ApplyAsync(call).ConfigureAwait(false);
        }
        catch (RocketMQResponseException e) when (e.RequestCode == RequestCode.UpdateBrokerConfig)
        {
            _fence = null;
            throw;
        }

        _needsFence |= setup.Settings.GetValueOrDefault(BrokerConf.AllAckInSyncStateSet.Name) != "true";
    }

    private async Task AwaitCopyAsync(string master)
    {
        // A send that has just passed the check of the setting is not in the log yet.
        await Task.Delay(BetweenLooks, _time, call.Token).ConfigureAwait(false);
        var ofMaster = await call.Admin.Brokers.GetHaStatusAsync(master, call.Token).ConfigureAwait(false);
        var start = _time.GetTimestamp();
        while (true)
        {
            var isLast = _time.GetElapsedTime(start) >= ReplicaCheck.CatchUpLimit;
            var ofNext = await call.Admin.Brokers.GetHaStatusAsync(Reach(next.Address), call.Token).ConfigureAwait(false);
            if (ofNext?.Client?.MaxOffset >= ofMaster?.MasterCommitLogMaxOffset) return;
            if (isLast) throw new OperationException(Refusals.LogNotCopied, next.Address);
            await Task.Delay(BetweenLooks, _time, call.Token).ConfigureAwait(false);
        }
    }

    /// <summary>The controllers may elect although their answer never comes, so the fence must outlast an interruption.</summary>
    private async Task ElectAsync()
    {
        var token = _fence is null ? call.Token : CancellationToken.None;
        try
        {
            await call.Admin.Controllers.ElectMasterAsync(controller, cluster, next.BrokerName, next.BrokerId, token).ConfigureAwait(false);
        }
        catch (Exception e) when (_fence is not null && Failures.IsTransport(e))
        {
            var notDemoted = await WhyNotDemotedAsync().ConfigureAwait(false);
            if (notDemoted is not null) throw;
        }
    }

    private Task<string?> WhyNotDemotedAsync() => _fence?.WhyNotDemotedAsync(call) ?? Task.FromResult<string?>(null);

    private async Task RestoreAsync()
    {
        if (_fence is null) return;
        var why = await _fence.WhyNotRestoredAsync(call).ConfigureAwait(false);
        if (why is null) _fence = null;
        else _unfinished.Add(why);
    }
}
