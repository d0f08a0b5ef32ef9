namespace RocketAspire.Raft;

internal sealed class Outbox(string selfId, DurableState state)
{
    private RaftOutput? _output;

    public RaftOutput Output => _output ??= new RaftOutput();

    public bool EmptiesLog => _output?.TruncateTo == 0;

    public bool LostLeadership => _output?.LostLeadership == true;

    public RaftHeader To(Peer peer) => new(selfId, peer.Id, state.Incarnation, peer.Incarnation, state.Term);

    /// <summary>The header of an answer, addressed to the incarnation that sent the request.</summary>
    public RaftHeader Answer(in RaftHeader header) => new(selfId, header.From, state.Incarnation, header.Incarnation, state.Term);

    public void Send(RaftMessage message) => Output.Outgoing.Add(message);

    public RaftOutput Take()
    {
        if (_output is { Violation: { } violation, IsLeftOut: var isLeftOut })
        {
            _output = null;
            return new RaftOutput { Violation = violation, IsLeftOut = isLeftOut };
        }

        var output = _output;
        _output = null;
        return output ?? RaftOutput.Nothing;
    }
}
