using Microsoft.Extensions.Logging;
using RocketAspire.Raft;
using RocketAspire.Store;
using RocketAspire.Store.Log;

namespace RocketAspire.Broker.Raft;

/// <summary>What a node is made of beside its core.</summary>
internal sealed record RaftNodeParts(
    MessageStore Store,
    StoreRaftLog Log,
    RaftStateSaver States,
    PeerTransport Transport,
    LogScrubber Scrubber,
    IRaftTables Tables,
    ControllerMajority? Controllers
);

/// <summary>The node can't go on in its group.</summary>
internal sealed class RaftStoppedException(string reason) : Exception(reason);

/// <summary>Carries out what the core decided, in its order: refuse, remember, write, open, send, apply.</summary>
internal sealed class RaftOutputs(
    RaftCore core, RaftNodeParts parts, IRaftOwner owner, Action logMoved, Action roleMoved, Func<bool> stopping, ILogger logger)
{
    private const int RetryMs = 100;

    private byte[] _encoded = new byte[4096];
    private string _loggedFailure = "";
    private string? _gaveUpLead;
    private volatile IOException? _blockingFailure;

    /// <summary>The failure of the write that the loop is retrying; null while the loop runs.</summary>
    public IOException? BlockingFailure => _blockingFailure;

    /// <exception cref="RaftStoppedException">This node must not take part any more.</exception>
    public void CarryOut(long nowMs)
    {
        while (core.TakeOutput() is { } output && output != RaftOutput.Nothing)
        {
            try
            {
                CarryOut(output, nowMs);
            }
            finally
            {
                parts.Log.Release();
            }

            if (_gaveUpLead is not { } reason) continue;
            _gaveUpLead = null;
            core.Resign(reason, nowMs);
        }
    }

    private void CarryOut(RaftOutput output, long nowMs)
    {
        if (output.Violation is { } violation)
        {
            if (!output.IsLeftOut) parts.Store.Invariants.Break(violation);
            throw new RaftStoppedException(violation);
        }

        if (output.LostLeadership)
        {
            parts.Store.CloseAppends();
            owner.OnLeadershipLost();
            // Now, not at the turn's end: what follows may wait for a full disk.
            roleMoved();
        }

        if (output.HoldAppends) parts.Store.CloseAppends();
        if (output.State is { } state)
        {
            if (output.StateCanWait) parts.States.SaveSoon(state);
            else UntilDone("raft.state", () => parts.States.Save(state));
        }

        if (output.ResetTo is { } reset) BeginAnew(reset);
        if (output.TruncateTo is { } cut) Cut(cut);
        var written = output.Write is not { } write || TryWrite(write);
        if (output.BecameLeader is { } term) Lead(term, isNew: true, nowMs);
        if (output.AppendMarker is { } again) Lead(again, isNew: false, nowMs);

        // After a failed write no acknowledgement may be sent. The leader resends the bytes.
        if (written)
        {
            foreach (var message in output.Messages) Send(message);
        }

        if (output.Commit is not { } commit) return;
        parts.Store.SetConfirmOffset(commit);
        owner.OnCommitted(commit);
    }

    private void BeginAnew(RaftReset reset)
    {
        RaftLog.BeginsAnew(logger, core.SelfId, reset.Start);
        // The tables first: with the old log they are merely ahead of it, while an empty log without tables has lost them.
        UntilDone("the metadata", () => parts.Tables.Import(reset.Tables));
        var terms = reset.Terms.Select(static term => new TermEntry(term.Term, term.Offset)).ToList();
        UntilDone("the log", () => parts.Store.ResetToAsync(reset.Start, terms).GetAwaiter().GetResult());
        logMoved();
    }

    private void Cut(long offset)
    {
        RaftLog.Cuts(logger, core.SelfId, parts.Store.MaxPhysicalOffset, offset);
        UntilDone("the log", () => parts.Store.TruncateAsync(offset).GetAwaiter().GetResult());
        logMoved();
    }

    private bool TryWrite(RaftWrite write)
    {
        try
        {
            parts.Store.AppendRaw(write.Offset, write.Bytes.Span);
            _loggedFailure = "";
            return true;
        }
        catch (Exception e) when (e is ReplicaStreamException or StoreException or IOException)
        {
            // The leader sends again several times a second.
            if (e.Message != _loggedFailure) RaftLog.OutputFailed(logger, core.SelfId, e.Message, e);
            _loggedFailure = e.Message;
            return false;
        }
    }

    private void Lead(int term, bool isNew, long nowMs)
    {
        var marker = parts.Store.OpenAppends(term);
        if (!marker.IsOk)
        {
            core.CanLead = false;
            RaftLog.Resigns(logger, core.SelfId, $"its log can't be written: {marker.Status}");
            core.Resign($"its log can't be written: {marker.Status}", nowMs);
            owner.OnMarkerFailed();
            return;
        }

        if (!isNew) return;
        RaftLog.Leads(logger, core.SelfId, term, marker.PhysicalOffset);
        owner.OnElected(term, marker.PhysicalOffset, marker.EndOffset);
    }

    private void Send(RaftMessage message)
    {
        if (message is InstallBase { Tables.IsEmpty: true } install) message = install with { Tables = parts.Tables.Export() };
        var length = RaftMessageCodec.Measure(message);
        if (_encoded.Length < length) _encoded = new byte[(int)System.Numerics.BitOperations.RoundUpToPowerOf2((uint)length)];
        length = RaftMessageCodec.Encode(message, _encoded);
        parts.Transport.Send(message.Header.To, _encoded.AsMemory(0, length));
    }

    /// <summary>
    /// Runs a write that must be durable before the node continues. It retries on a full disk, and stops the node on a broken one.
    /// </summary>
    private void UntilDone(string what, Action action)
    {
        while (true)
        {
            try
            {
                action();
                _blockingFailure = null;
                return;
            }
            catch (StorePoisonedException e)
            {
                throw new RaftStoppedException($"{what} can't be synced: {e.Message}");
            }
            catch (IOException e)
            {
                if (stopping()) throw new RaftStoppedException($"{what} can't be written: {e.Message}");
                if (_blockingFailure is null)
                {
                    RaftLog.OutputFailed(logger, core.SelfId, e.Message, e);
                    GiveUpLead($"{what} could not be written");
                }

                _blockingFailure = e;
                Thread.Sleep(RetryMs);
            }
        }
    }

    /// <summary>
    /// Gives up leadership while the loop waits for the disk. The leader hears no peer meanwhile, so the group elects another one. The core
    /// learns of it afterwards.
    /// </summary>
    private void GiveUpLead(string reason)
    {
        if (core.Role != RaftRole.Leader) return;
        RaftLog.Resigns(logger, core.SelfId, reason);
        _gaveUpLead = reason;
        parts.Store.CloseAppends();
        owner.OnLeadershipLost();
    }
}
