namespace RocketAspire.Broker.Stats;

/// <param name="Counters">Totals and rates for the runtime info.</param>
/// <param name="Stats">Figures by topic and group for mqadmin.</param>
internal sealed record Measurements(BrokerCounters Counters, BrokerStats Stats, EventMetrics Events);
