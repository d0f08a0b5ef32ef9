using System.Collections.Concurrent;
using RocketAspire.Client.Tests.Scripted;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Long.Tests;

/// <summary>
/// Makes brokers misbehave in every way that the protocol allows: they answer late, twice or never, with any error code, close connections,
/// and send consumers elsewhere in a queue. What is drawn follows from the seed; who draws first, from the machine.
/// </summary>
internal sealed class Mischief(int seed, TimeSpan timeout, bool corrects)
{
    /// <summary>Nothing has been done when one of these is answered.</summary>
    private static readonly int[] Refusals =
    [
        ResponseCode.SystemBusy, ResponseCode.RequestCodeNotSupported, ResponseCode.TransactionFailed, ResponseCode.MessageIllegal,
        ResponseCode.ServiceNotAvailable, ResponseCode.VersionNotSupported, ResponseCode.NoPermission, ResponseCode.TopicNotExist,
        ResponseCode.TopicExistAlready, ResponseCode.SubscriptionParseFailed, ResponseCode.SubscriptionNotExist,
        ResponseCode.SubscriptionNotLatest, ResponseCode.SubscriptionGroupNotExist, ResponseCode.FilterDataNotExist,
        ResponseCode.FilterDataNotLatest, ResponseCode.InvalidParameter, ResponseCode.NoBuyerId, ResponseCode.NotInCurrentUnit,
        ResponseCode.ConsumerNotOnline, ResponseCode.PollingFull, ResponseCode.BrokerNotExist, ResponseCode.FlowControl,
        ResponseCode.NotLeaderForQueue, ResponseCode.IllegalOperation, ResponseCode.GoAway,
    ];

    private static readonly int[] Unsafe = [ResponseCode.FlushDiskTimeout, ResponseCode.FlushSlaveTimeout, ResponseCode.SlaveNotAvailable];

    private readonly Lock _gate = new();
    private readonly Random _random = new(seed);
    private volatile bool _ended;

    /// <summary>Places that a broker told a consumer to pass over.</summary>
    public ConcurrentDictionary<(string Broker, int Queue, long Offset), bool> PassedOver { get; } = new();

    public ConcurrentDictionary<string, int> Done { get; } = new(StringComparer.Ordinal);

    public void End() => _ended = true;

    public override string ToString() => string.Join(", ", Done.Select(static kind => $"{kind.Key}: {kind.Value}"));

    public int Draw(int below)
    {
        lock (_gate) return _random.Next(below);
    }

    public async ValueTask<RemotingCommand?> AnswerAsync(
        ScriptedBroker broker, RemotingConnection connection, RemotingCommand request, Work work)
    {
        // A heartbeat counts before its answer goes wrong: a client that no broker knows has no queues.
        var isBeat = request.Code is RequestCode.HeartBeat or RequestCode.UnregisterClient;
        switch (_ended ? 99 : Draw(40))
        {
            case 0:
                Count("answers late");
                var late = await work();
                await TestClock.DelayAsync(timeout * 1.3);
                return late;
            case 1:
                Count("answers twice");
                var twice = await work();
                if (twice is not null) connection.Respond(twice);
                return twice;
            case 2:
                Count("never answers");
                await work();
                return null;
            case 3:
                Count("does nothing and never answers");
                if (isBeat) await work();
                return null;
            case 4:
                Count("closes the connection when it is done");
                await work();
                connection.Close();
                return null;
            case 5:
                Count("closes the connection at once");
                if (isBeat) await work();
                connection.Close();
                return null;
            case 6 or 7:
                Count("refuses");
                if (isBeat) await work();
                return request.CreateResponse(Refusals[Draw(Refusals.Length)], "refused by chance");
            case 8:
                Count("fails when it is done");
                await work();
                return request.CreateResponse(ResponseCode.SystemError, "failed by chance");
            case 9 when request.Code == RequestCode.SendMessageV2:
                Count("stores unsafely");
                if (await work() is not { Code: ResponseCode.Success } stored) return null;
                var answer = request.CreateResponse(Unsafe[Draw(Unsafe.Length)], "unsafe by chance");
                foreach (var (name, value) in stored.ExtFields) answer.ExtFields.Add(name, value);
                return answer;
            case 10 or 11 when corrects
                && request is { Code: RequestCode.PullMessage } && request.ExtFields["topic"] == ScriptedCluster.Topic:
                return Correct(broker, request) ?? await work();
            default:
                return await work();
        }
    }

    /// <summary>A little back, or a little forward; null where there is no room for it.</summary>
    private RemotingCommand? Correct(ScriptedBroker broker, RemotingCommand request)
    {
        RequestHeader.TryRead<PullMessageRequestHeader>(request.ExtFields, out var header, out _);
        var end = broker.Content.All()[header!.QueueId].Count;
        var next = Math.Clamp(header.QueueOffset + Draw(7) - 4, 0, end);
        if (next == header.QueueOffset) return null;
        Count(next < header.QueueOffset ? "corrects an offset back" : "corrects an offset forward");
        for (var offset = header.QueueOffset; offset < next; offset++) PassedOver[(broker.Name, header.QueueId, offset)] = true;
        var answer = request.CreateResponse(ResponseCode.PullOffsetMoved);
        new PullMessageResponseHeader { NextBeginOffset = next, MinOffset = 0, MaxOffset = end }.AddTo(answer.ExtFields);
        return answer;
    }

    private void Count(string kind) => Done.AddOrUpdate(kind, 1, static (_, times) => times + 1);
}
