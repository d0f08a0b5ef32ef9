using System.Diagnostics.Metrics;

namespace RocketAspire.Broker.Tests.Stats;

internal sealed record Measured(string Name, long Value, Dictionary<string, object?> Labels);

/// <summary>Hears the metrics of one broker, and not those of brokers that other tests run. Callers leave out <c>rocketmq_</c>.</summary>
internal sealed class MetricsListener : IDisposable
{
    private readonly Lock _gate = new();
    private readonly List<Measured> _heard = [];
    private readonly Dictionary<string, string> _units = new(StringComparer.Ordinal);
    private readonly IDisposable _gauges;
    private readonly TestBroker _broker;
    private readonly MeterListener _listener = new();

    public MetricsListener(TestBroker broker)
    {
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (!ReferenceEquals(instrument.Meter.Scope, broker.Node.Address)) return;
            lock (_gate) _units[instrument.Name] = instrument.Unit ?? "";
            listener.EnableMeasurementEvents(instrument);
        };
        _listener.SetMeasurementEventCallback<long>((instrument, value, labels, _) =>
        {
            var named = labels.ToArray().ToDictionary(static label => label.Key, static label => label.Value);
            lock (_gate) _heard.Add(new(instrument.Name, value, named));
        });
        _listener.Start();
        _broker = broker;
        _gauges = broker.Node.Measure();
    }

    /// <summary>Units by instrument, with its whole name.</summary>
    public IReadOnlyDictionary<string, string> Units => _units;

    public IEnumerable<long> Values(string name, params (string Name, object Value)[] labels) =>
        Heard(0, name, labels).Select(static heard => heard.Value);

    public long Sum(string name, params (string Name, object Value)[] labels) => Values(name, labels).Sum();

    /// <summary>What a gauge says now with these labels; null when it says nothing.</summary>
    public long? Read(string name, params (string Name, object Value)[] labels) => Collect(name, labels) switch
    {
        [] => null,
        var heard => Assert.Single(heard).Value,
    };

    /// <summary>What a gauge says now, one for each set of labels.</summary>
    public List<Measured> Collect(string name, params (string Name, object Value)[] labels)
    {
        _broker.Node.Store.WaitForDispatch();
        int before;
        lock (_gate) before = _heard.Count;
        _listener.RecordObservableInstruments();
        return Heard(before, name, labels);
    }

    /// <summary>The labels of the last measurement as <c>name=value</c>, without those that name the broker.</summary>
    public string Labels(string name)
    {
        var labels = Heard(0, name, [])[^1].Labels;
        Assert.Equal(("DefaultCluster", "broker", "broker-a"), (labels["cluster"], labels["node_type"], labels["node_id"]));
        return string.Join(' ', labels.Where(static label => label.Key is not ("cluster" or "node_type" or "node_id"))
            .Select(static label => $"{label.Key}={label.Value}").Order(StringComparer.Ordinal));
    }

    public void Dispose()
    {
        _gauges.Dispose();
        _listener.Dispose();
    }

    private List<Measured> Heard(int from, string name, (string Name, object Value)[] labels)
    {
        lock (_gate) return [.. _heard.Skip(from).Where(heard => heard.Name == "rocketmq_" + name && labels.All(Has(heard)))];
    }

    private static Func<(string Name, object Value), bool> Has(Measured heard) =>
        label => Equals(heard.Labels.GetValueOrDefault(label.Name), label.Value);
}
