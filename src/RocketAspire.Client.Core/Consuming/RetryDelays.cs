using RocketAspire.Client.Common;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client.Consuming;

/// <remarks>
/// RocketMQ 5 rounds a delay up to its timer's precision. For a broker that doesn't reveal its levels, the client assumes Apache's
/// defaults.
/// </remarks>
internal sealed class RetryDelays(RocketMQClient client)
{
    private const int LongestPauseSeconds = 30;

    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(10);

    private readonly BrokerAnswers<bool> _timers = new(client.Time, queue => AskForTimersAsync(client, queue));
    private readonly BrokerAnswers<long[]> _levels = new(client.Time, queue => AskForLevelsAsync(client, queue));

    /// <summary>Brokers offer pop only with timers.</summary>
    public ValueTask<bool> HasTimersAsync(RocketMQReceivedMessage message) =>
        message.Lease is null ? _timers.OfAsync(message.Queue) : new(true);

    /// <summary>Returns the shortest level that lasts at least this long; 0: there is none.</summary>
    public async ValueTask<int> LevelAsync(MessageQueue queue, TimeSpan delay)
    {
        var levels = await _levels.OfAsync(queue).ConfigureAwait(false);
        return Array.IndexOf(levels, levels.Where(ms => ms >= delay.TotalMilliseconds).DefaultIfEmpty(-1).Min()) + 1;
    }

    /// <summary>Returns the sum of the delays before so many retries.</summary>
    public async ValueTask<double> TotalMsAsync(MessageQueue queue, int retries)
    {
        long[] levels = [];
        try
        {
            levels = await _levels.OfAsync(queue).ConfigureAwait(false);
        }
        catch (Exception e) when (Failures.IsCluster(e))
        {
            // The default levels apply.
        }

        if (levels is []) levels = DelayLevelText.Parse(DelayLevelText.Default)!;
        var growing = levels.Skip(SendBack.FirstRetryLevel - 1).Take(retries).ToList();
        return growing.Sum() + ((double)levels[^1] * (retries - growing.Count));
    }

    private static async Task<(bool, TimeSpan)> AskForTimersAsync(RocketMQClient client, MessageQueue queue)
    {
        var (connection, address) = (client.Connection, MasterOf(client, queue));
        var release = await connection.Features.ReleaseAsync(address, queue, connection.Options.RequestTimeout, CancellationToken.None)
            .ConfigureAwait(false);
        // Only RocketMQ 5 has proxies.
        return (release?.HasPop ?? await connection.Proxies.IsProxyAsync(address, CancellationToken.None).ConfigureAwait(false), MaxAge);
    }

    private static async Task<(long[], TimeSpan)> AskForLevelsAsync(RocketMQClient client, MessageQueue queue)
    {
        var text = DelayLevelText.Default;
        try
        {
            var request = RemotingCommand.CreateRequest(RequestCode.GetBrokerConfig);
            var answer = await client.Connection.DemandAsync(MasterOf(client, queue), request, CancellationToken.None)
                .ConfigureAwait(false);
            text = PropertiesFile.Parse(answer.Body.Span).Get("messageDelayLevel") ?? text;
        }
        catch (RocketMQException e) when (!e.IsTransient)
        {
            // Proxies and managed services don't show their settings.
        }

        return (DelayLevelText.Parse(text) ?? [], MaxAge);
    }

    private static string MasterOf(RocketMQClient client, MessageQueue queue) =>
        client.Routes.MasterOf(queue.BrokerName) ?? throw new RocketMQBrokerNotFoundException(queue.BrokerName);

    /// <summary>The pause before a member retries a message itself. It doubles from one second on.</summary>
    /// <param name="retries">How often the message had come again before this failure.</param>
    public static TimeSpan GrowingPause(int retries) => TimeSpan.FromSeconds(Math.Min(Math.Pow(2, retries), LongestPauseSeconds));
}
