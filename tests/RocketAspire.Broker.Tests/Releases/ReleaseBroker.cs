using System.Text;
using RocketAspire.Broker.Settings;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests.Releases;

/// <summary>Starts brokers from the lines of a broker.conf with <c>behaveLike</c>, and sends them batches.</summary>
internal static class ReleaseBroker
{
    /// <param name="release">Null leaves the setting out.</param>
    public static Task<TestBroker> StartAsync(string? release, params string[] lines) => StartAsync(release, null, null, lines);

    public static Task<TestBroker> StartAsync(string? release, CollectedLogs? logs, params string[] lines) =>
        StartAsync(release, null, logs, lines);

    public static Task<TestBroker> StartAsync(string? release, TemporaryFolder? folder, CollectedLogs? logs, string[] lines) =>
        TestBroker.StartAsync(
            defaults =>
            {
                var options = Read(release, out var problem, [$"brokerName={defaults.BrokerName}", .. lines]);
                Assert.True(options is not null, problem);
                var store = defaults.Store with { DelayLevelsMs = options.Store.DelayLevelsMs };
                return options with { ListenPort = defaults.ListenPort, HaListenPort = defaults.HaListenPort, Store = store };
            },
            folder, loggerFactory: logs);

    public static BrokerOptions? Read(string? release, out string? problem, params string[] lines)
    {
        var file = PropertiesFile.Parse(string.Join('\n', release is null ? lines : [$"behaveLike={release}", .. lines]));
        return BrokerOptionsReader.Read(BrokerSettings.Read(file, out _), nameServers: null, filePath: null, out problem);
    }

    /// <summary>Sends one message for each text of <paramref name="inner"/> properties.</summary>
    public static Task<RemotingCommand> SendBatchAsync(this TestBroker broker, string topic, string? outer, params string[] inner) =>
        broker.SendAsync(
            TestBroker.Header(topic, 0, outer) with { Batch = true },
            BatchMessageCodec.Encode([.. inner.Select(static text => new BatchMessage(0, new byte[1], Encoding.UTF8.GetBytes(text)))]));
}
