using System.Collections.Concurrent;
using RocketAspire.Client;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Testing.Injection;

/// <summary>
/// Keeps copies of send requests and passes them to the broker much later. In production, such a copy is an attempt that the producer has
/// given up, or the send of an outbox that was paused.
/// </summary>
internal sealed class LateDuplicates(FaultPlan plan)
{
    private readonly ConcurrentDictionary<(RocketMQTestBroker Broker, int Code), IRequestProcessor> _processors = new();
    private readonly ConcurrentQueue<(string Group, RemotingConnection From, RemotingCommand Request, List<MessageFault> Faults)> _kept =
        new();

    /// <summary>Called at each start of a broker.</summary>
    public void Register(RocketMQTestBroker broker, IRequestProcessor processor) => _processors[(broker, processor.Code)] = processor;

    public void Keep(
        RocketMQTestBroker broker, RemotingConnection connection, RemotingCommand request,
        List<(MessageRecord Record, TrackedMessage Message)> sent)
    {
        var faults = sent.Select(one => plan.Take(FaultKind.LateDuplicate, one.Message, one.Record)).OfType<MessageFault>().ToList();
        if (faults.Count == 0) return;
        var copy = RemotingCommand.CreateRequest(request.Code, body: request.Body.ToArray());
        foreach (var (key, value) in request.ExtFields) copy.ExtFields.Add(key, value);
        _kept.Enqueue((broker.Group, connection, copy, faults));
    }

    /// <summary>False: no copy was waiting.</summary>
    public async Task<bool> SendAsync(CancellationToken cancellationToken)
    {
        var hasSent = false;
        while (_kept.TryDequeue(out var kept))
        {
            var master = _processors.FirstOrDefault(
                pair => pair.Key.Code == kept.Request.Code && pair.Key.Broker.Group == kept.Group && pair.Key.Broker.IsMaster).Value;
            if (master is null) continue;
            var response = await master.ProcessAsync(kept.From, kept.Request, cancellationToken).ConfigureAwait(false);
            hasSent = true;
            if (response?.Code != ResponseCode.Success) continue;
            kept.Faults.ForEach(fault => plan.Fire(fault, "a copy with the same id reaches the broker after all other messages"));
        }

        return hasSent;
    }
}
