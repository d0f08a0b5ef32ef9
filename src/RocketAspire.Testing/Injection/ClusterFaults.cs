using System.Diagnostics;
using RocketAspire.Faults.Deliveries;
using RocketAspire.Remoting;

namespace RocketAspire.Testing.Injection;

/// <summary>Puts one plan of faults into all brokers of a test server.</summary>
internal sealed class ClusterFaults
{
    private readonly Lock _gate = new();
    private readonly DeliveryFaults _deliveries;
    private readonly Func<IReadOnlyList<RocketMQTestBroker>> _brokers;
    private readonly TimeSpan _electionTime;
    private Task _failovers = Task.CompletedTask;

    public ClusterFaults(RocketMQTestServerOptions options, Func<IReadOnlyList<RocketMQTestBroker>> brokers)
    {
        (_brokers, _electionTime) = (brokers, options.DLedgerNodes > 0 ? options.WaitTimeout : TimeSpan.Zero);
        Plan = new FaultPlan(new MessageLedger(options.Namespace));
        Sends = new SendFaults(Plan, FailOver);
        _deliveries = new DeliveryFaults(Plan);
    }

    public FaultPlan Plan { get; }

    public SendFaults Sends { get; }

    /// <summary>Completes when all killed brokers run again, and fails when one can't.</summary>
    public Task Failovers => Volatile.Read(ref _failovers);

    /// <summary>Whether a fault has begun and has yet to end.</summary>
    public bool IsBusy => _deliveries.IsBusy || !Failovers.IsCompleted;

    /// <summary>Returns the wrapper of the processors for one start of a broker.</summary>
    public Func<IRequestProcessor, IRequestProcessor> For(RocketMQTestBroker broker)
    {
        var deliveries = _deliveries.For(() => broker.Node, broker.Run.Respond);
        return processor => Sends.Wrap(broker, deliveries(processor));
    }

    private void FailOver(RocketMQTestBroker broker)
    {
        lock (_gate)
        {
            var earlier = _failovers;
            // The caller is a request of that broker, whose stop waits for it.
            _failovers = Task.Run(async () =>
            {
                await earlier.ConfigureAwait(false);
                await broker.KillAsync().ConfigureAwait(false);
                var killed = Stopwatch.GetTimestamp();
                while (!_brokers().Any(static other => other.IsMaster) && Stopwatch.GetElapsedTime(killed) < _electionTime)
                    await Task.Delay(5).ConfigureAwait(false);
                await broker.StartAsync().ConfigureAwait(false);
            });
        }
    }
}
