using RocketAspire.Broker.Clients;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Faults.Deliveries;

/// <summary>
/// Gives a message to two members of a pulling group. One member hears that it is alone and takes all queues, while their owners haven't
/// heard of the change. The owner's answer waits until the other member gets the same message.
/// </summary>
internal sealed class Takeovers(IDeliveryPlan plan)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();

    // The last one of each group stays, because it knows which messages its member got.
    private readonly Dictionary<string, Takeover> _byGroup = new(StringComparer.Ordinal);
    private int _count;

    /// <summary>How many messages wait for a second member.</summary>
    public int Count => Volatile.Read(ref _count);

    /// <summary>Whether this member is to take all queues of its group.</summary>
    public bool IsAlone(string group, string clientId)
    {
        lock (_gate) return RunningFor(group, clientId) is not null;
    }

    /// <summary>The same, for a member that asks who is in its group.</summary>
    public bool TellsThatAlone(string group, string clientId)
    {
        lock (_gate)
        {
            if (RunningFor(group, clientId) is not { } takeover) return false;
            takeover.IsKnown = true;
            return true;
        }
    }

    /// <summary>Returns when the owner's answer may go out.</summary>
    /// <param name="other">The member that takes the queues, unless one has them already.</param>
    public async Task BeginAsync(string owner, ClientInfo other, string brokerName, OutgoingDelivery delivery)
    {
        Takeover takeover;
        Task met;
        lock (_gate)
        {
            var (last, message) = (_byGroup.GetValueOrDefault(delivery.Group), (brokerName, delivery.Record.PhysicalOffset));
            var hadIt = last is not null && last.Other.ClientId != owner && last.Got(message).Task.IsCompleted;
            takeover = hadIt || last is { Users: > 0 } ? last! : _byGroup[delivery.Group] = new Takeover(other);
            met = takeover.Got(message).Task;
            _count++;
            if (takeover.Users++ == 0) Notify(takeover, delivery.Group);
        }

        await met.WaitAsync(Timeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var isShared = met.IsCompleted && takeover.Other.ClientId != owner;
        if (isShared) plan.Fired(DeliveryFault.TwoInstances, delivery, $"a rebalance gives it to two members of group {delivery.Group}");
        _ = EndAsync(takeover, brokerName, delivery, isShared);
    }

    public void Note(string clientId, string brokerName, List<OutgoingDelivery> deliveries)
    {
        lock (_gate)
        {
            if (RunningFor(deliveries[0].Group, clientId) is not { IsKnown: true } takeover) return;
            foreach (var one in deliveries) takeover.Got((brokerName, one.Record.PhysicalOffset)).TrySetResult();
        }
    }

    private Takeover? RunningFor(string group, string clientId) =>
        _byGroup.GetValueOrDefault(group) is { Users: > 0 } running && running.Other.ClientId == clientId ? running : null;

    private static void Notify(Takeover takeover, string group) => takeover.Other.Connection.SendOneway(
        RemotingCommand.CreateRequest(RequestCode.NotifyConsumerIdsChanged, new ConsumerGroupRequestHeader(group).ToExtFields()));

    private async Task EndAsync(Takeover takeover, string brokerName, OutgoingDelivery delivery, bool isShared)
    {
        // A member that gives up a queue drops the messages that no handler has begun.
        if (isShared)
            await MemberProgress.WaitUntilFinishedAsync(takeover.Other.Connection, brokerName, delivery, Timeout).ConfigureAwait(false);
        lock (_gate)
        {
            if (--takeover.Users == 0) Notify(takeover, delivery.Group);
            _count--;
        }
    }

    private sealed class Takeover(ClientInfo other)
    {
        private readonly Dictionary<(string Broker, long Place), TaskCompletionSource> _got = [];

        public ClientInfo Other => other;

        /// <summary>How many messages need the takeover to last.</summary>
        public int Users { get; set; }

        /// <summary>Until the member knows of the takeover, it only gets answers for queues that it has given up, and drops them.</summary>
        public bool IsKnown { get; set; }

        /// <summary>Completes when the member gets the message.</summary>
        public TaskCompletionSource Got((string Broker, long Place) message) =>
            _got.GetValueOrDefault(message) ?? (_got[message] = new(TaskCreationOptions.RunContinuationsAsynchronously));
    }
}
