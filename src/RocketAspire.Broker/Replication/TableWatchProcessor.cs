using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Replication;

/// <summary>
/// 7302: a slave always has one of these open, and the master answers when a table changes. So a change arrives at once,
/// over the connection that the slave made. Fields: <c>instance</c> and one version a table (named after its file), as
/// the last answer gave them; the answer's body is a <see cref="TableBundle"/> of those that are newer, empty if none
/// became so for a while.
/// </summary>
/// <remarks>
/// A slave gets changed entries in place of a table that it has, so a change costs the same in a table of any size. A large bundle comes in
/// pieces of 1 MiB, which take effect after the last one: the first answer has the fields <c>transfer</c> and <c>length</c>, and the slave
/// asks for the rest with <c>transfer</c> and <c>from</c>. The request's body has the <see cref="SlaveCommits"/>.
/// </remarks>
internal sealed class TableWatchProcessor(
    TableWatch watch, MessageStore store, Func<bool> isOpen, TimeProvider time, ReturnedOffsets? returned) : IRequestProcessor
{
    /// <summary>The field of an answer that lacks the consumer offsets, so that the slave can log why.</summary>
    public const string OffsetsWithheld = "offsetsWithheld";

    /// <summary>The field of an answer with the end of the master's log. The answer's progress counts no later record.</summary>
    public const string LogEnd = "logEnd";

    /// <summary>An answer comes at least so often.</summary>
    public static readonly TimeSpan HoldFor = TimeSpan.FromSeconds(10);

    public int Code => RequestCode.ReplicationMetadataPush;

    public async ValueTask<RemotingCommand?> ProcessAsync(
        RemotingConnection connection,
        RemotingCommand request,
        CancellationToken cancellationToken
    )
    {
        if (!isOpen())
        {
            // A wiped master's tables must not replace the slave's good ones.
            return request.CreateResponse(ResponseCode.ServiceNotAvailable, "this master has no tables to give yet");
        }
        if (request.ExtFields["transfer"] is not null) return NextPiece(request);
        returned?.TakeFrom(request);
        var known = KnownVersions(request);
        var next = watch.NextChange;
        var newer = watch.NewerThan(known);
        if (newer.Count == 0)
        {
            try
            {
                await next.WaitAsync(HoldFor, time, cancellationToken).ConfigureAwait(false);
            }
            catch (TimeoutException)
            {
                // Nothing new: the slave asks again.
            }
            newer = watch.NewerThan(known);
        }
        var bundle = TableBundle.Encode(newer);
        var inPieces = bundle.Length > TablePieces.PieceBytes;
        var answer = request.CreateResponse(ResponseCode.Success, body: inPieces ? TablePieces.Cut(bundle, 0) : bundle);
        answer.ExtFields.Add("instance", watch.Instance);
        answer.ExtFields.Add(LogEnd, store.MaxPhysicalOffset);
        if (watch.WithholdsOffsets) answer.ExtFields.Add(OffsetsWithheld, true);
        if (inPieces)
        {
            answer.ExtFields.Add("transfer", watch.Transfers.Begin(bundle));
            answer.ExtFields.Add("length", bundle.Length);
        }
        return answer;
    }

    private RemotingCommand NextPiece(RemotingCommand request)
    {
        var fields = request.ExtFields;
        return fields["instance"] == watch.Instance
            && watch.Transfers.TryTake(fields.GetInt64("transfer", -1), fields.GetInt64("from", -1), out var piece)
            ? request.CreateResponse(ResponseCode.Success, body: piece)
            : request.CreateResponse(ResponseCode.SystemError, "this master no longer holds that copy of its tables");
    }

    private Dictionary<string, long> KnownVersions(RemotingCommand request)
    {
        var known = new Dictionary<string, long>();
        if (request.ExtFields["instance"] == watch.Instance)
        {
            foreach (var (name, _) in request.ExtFields) known[name] = request.ExtFields.GetInt64(name, -1);
        }
        return known;
    }
}
