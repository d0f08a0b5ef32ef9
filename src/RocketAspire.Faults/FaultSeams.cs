using Microsoft.Extensions.Logging;
using RocketAspire.Broker;
using RocketAspire.Broker.Settings;
using RocketAspire.Faults.Deliveries;
using RocketAspire.Store.Devices;

namespace RocketAspire.Faults;

/// <summary>The places at which faults enter a node: its disk, its clock, its connections to other nodes and its deliveries.</summary>
/// <remarks>
/// Faults take effect where the real system has them. Connections of clients are never cut, and a broker without <c>--fault-control</c>
/// loads none of this.
/// </remarks>
internal sealed class FaultSeams
{
    private readonly ShiftedTimeProvider _time;

    public FaultSeams(IStorageDevice device, TimeProvider time)
    {
        Device = new FaultyDevice(device, Disk);
        Network = new FaultyNetwork(time);
        _time = new ShiftedTimeProvider(time);
    }

    public DiskFaults Disk { get; } = new();

    public IStorageDevice Device { get; }

    public FaultyNetwork Network { get; }

    public PercentPlan Messages { get; } = new();

    internal AnswerFaults Answers { get; } = new();

    public TimeProvider Time => _time;

    /// <summary>How far the node's wall clock is off.</summary>
    public TimeSpan ClockOffset
    {
        get => _time.Offset;
        set => _time.Offset = value;
    }

    public async Task<EmbeddedBroker> StartBrokerAsync(BrokerOptions options, ILoggerFactory logs, CancellationToken cancellationToken)
    {
        EmbeddedBroker? node = null;
        var deliveries = new DeliveryFaults(Messages).For(() => node);
        options = options with { PeerNetwork = Network, WrapProcessor = processor => Answers.Wrap(deliveries(processor)) };
        return node = await EmbeddedBroker.StartAsync(options, logs, Time, Device, cancellationToken).ConfigureAwait(false);
    }
}
