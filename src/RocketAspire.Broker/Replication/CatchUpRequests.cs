using System.IO.Hashing;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Replication;

/// <summary>The requests by which a slave of ours and its master come to agree about the log.</summary>
internal sealed class CatchUpRequests(MasterCatchUp master)
{
    /// <summary>7301: a slave of ours compares its log's history with this master's before it opens the HA socket.</summary>
    public async ValueTask<RemotingCommand?> HandshakeAsync(
        RemotingConnection connection, RemotingCommand request, CancellationToken cancellationToken)
    {
        HandshakeRequest handshake;
        try
        {
            handshake = HandshakeRequest.Parse(request);
        }
        catch (Exception e) when (e is FormatException or OverflowException)
        {
            return request.CreateResponse(ResponseCode.SystemError, $"handshake: {e.Message}");
        }
        await connection.IdentifyPeerAsync(HandshakeRequest.Number(handshake.BrokerId), cancellationToken).ConfigureAwait(false);
        var answer = await master.OnHandshakeAsync(handshake, cancellationToken).ConfigureAwait(false);
        return answer.ToCommand(request);
    }

    /// <summary>One piece of log.</summary>
    public static RemotingCommand CreateLogRequest(long slaveId, long offset, long to, ReadOnlyMemory<byte> bytes)
    {
        var request = CreateRequest(slaveId, bytes);
        request.ExtFields.Add("offset", offset);
        request.ExtFields.Add("to", to);
        return request;
    }

    public static IEnumerable<RemotingCommand> CreateTablesRequests(long slaveId, ReadOnlyMemory<byte> bundle)
    {
        for (var from = 0; from < bundle.Length; from += TablePieces.PieceBytes)
        {
            var request = CreateRequest(slaveId, TablePieces.Cut(bundle, from));
            request.ExtFields.Add("tablesLength", bundle.Length);
            request.ExtFields.Add("from", from);
            yield return request;
        }
    }

    /// <summary>
    /// 7303: a slave sends back what its master lost. Fields: <c>brokerId</c>, <c>crc</c> of the body, and either <c>tablesLength</c> and
    /// <c>from</c> (the body is a piece of a <see cref="TableBundle"/>) or <c>offset</c> and <c>to</c> (the body is log from offset on).
    /// The answer's <c>nextOffset</c> is where the next piece of log has to begin.
    /// </summary>
    public async ValueTask<RemotingCommand?> CopyBackAsync(
        RemotingConnection connection, RemotingCommand request, CancellationToken cancellationToken)
    {
        try
        {
            var fields = request.ExtFields;
            var slaveId = HandshakeRequest.ParseLong(fields, "brokerId");
            if (HandshakeRequest.ParseLong(fields, "crc") != Crc32.HashToUInt32(request.Body.Span))
                return request.CreateResponse(ResponseCode.SystemError, "copy back: the body doesn't fit its checksum");
            if (fields["tablesLength"] is not null)
            {
                var (length, from) = (HandshakeRequest.ParseLong(fields, "tablesLength"), HandshakeRequest.ParseLong(fields, "from"));
                await master.OnTablesPieceBackAsync(slaveId, length, from, request.Body, cancellationToken).ConfigureAwait(false);
                return request.CreateResponse(ResponseCode.Success);
            }
            var next = await master
                .OnCopyBackAsync(
                    slaveId,
                    HandshakeRequest.ParseLong(fields, "offset"),
                    HandshakeRequest.ParseLong(fields, "to"),
                    request.Body,
                    cancellationToken
                )
                .ConfigureAwait(false);
            var answer = request.CreateResponse(ResponseCode.Success);
            answer.ExtFields.Add("nextOffset", next);
            return answer;
        }
        catch (Exception e) when (e is FormatException or InvalidOperationException)
        {
            return request.CreateResponse(ResponseCode.SystemError, $"copy back: {e.Message}");
        }
    }

    private static RemotingCommand CreateRequest(long slaveId, ReadOnlyMemory<byte> body)
    {
        var fields = new ExtFields { { "brokerId", slaveId }, { "crc", Crc32.HashToUInt32(body.Span) } };
        return RemotingCommand.CreateRequest(RequestCode.ReplicationCopyBack, fields, body);
    }
}
