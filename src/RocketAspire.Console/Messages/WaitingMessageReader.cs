using System.Globalization;
using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Console.Cluster;
using RocketAspire.Operations;
using RocketAspire.Operations.Reading;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Console.Messages;

/// <summary>
/// Reads the messages that brokers don't deliver yet from the internal topics of each group's master.
/// </summary>
public sealed class WaitingMessageReader(ClusterGateway gateway, ClusterPoller poller, TimeProvider time)
{
    /// <summary>The number of messages read per queue.</summary>
    public const int MaxPerQueue = 300;

    /// <summary>The reader examines only the newest messages of the timer topic, most of which are already delivered.</summary>
    private const int MaxTimerMessages = 50_000;

    internal async Task<WaitingMessages> ReadAsync(WaitingKind kind, CancellationToken cancellationToken)
    {
        if (kind == WaitingKind.Timed) return await ReadTimedAsync(cancellationToken).ConfigureAwait(false);
        if (kind == WaitingKind.GivenUp) return await ReadGivenUpAsync(cancellationToken).ConfigureAwait(false);
        Func<BrokerState, CancellationToken, Task<WaitingMessages>> read = kind == WaitingKind.Delayed ? ReadDelayedAsync : ReadHalfAsync;
        var lists = await Task.WhenAll(Masters().Select(master => read(master, cancellationToken))).ConfigureAwait(false);
        var all = new Limited<WaitingMessage>([.. lists.Select(static list => list.Messages)]);
        var sorted = all.Map(static messages => messages.OrderBy(static message => message.DueAt ?? message.Row.StoredAt));
        var hasTotal = lists.All(static list => list.Total is not null);
        return new(sorted, hasTotal ? lists.Sum(static list => list.Total) : null);
    }

    /// <summary>Parses a broker's setting messageDelayLevel, such as <c>1s 5s 1m</c>; invalid parts become null.</summary>
    public static IReadOnlyList<TimeSpan?> Levels(string? setting)
    {
        setting ??= "1s 5s 10s 30s 1m 2m 3m 4m 5m 6m 7m 8m 9m 10m 20m 30m 1h 2h";
        return Array.ConvertAll(setting.Split(' ', StringSplitOptions.RemoveEmptyEntries), DelayOf);
    }

    private static TimeSpan? DelayOf(string level)
    {
        var isNumber = long.TryParse(level.AsSpan(0, level.Length - 1), NumberStyles.None, CultureInfo.InvariantCulture, out var amount);
        if (!isNumber || amount >= 100_000) return null;
        return level[^1] switch
        {
            's' => TimeSpan.FromSeconds(amount),
            'm' => TimeSpan.FromMinutes(amount),
            'h' => TimeSpan.FromHours(amount),
            'd' => TimeSpan.FromDays(amount),
            _ => null,
        };
    }

    private BrokerReader ReaderOf(BrokerState master, CancellationToken cancellationToken) =>
        new(gateway.Context with { Token = cancellationToken }, master.Address);

    private IEnumerable<BrokerState> Masters() => poller.Current.Groups.Select(static group => group.Master).OfType<BrokerState>();

    private async Task<WaitingMessages> ReadDelayedAsync(BrokerState master, CancellationToken cancellationToken)
    {
        var reader = ReaderOf(master, cancellationToken);
        var setup = await reader.Setup.ConfigureAwait(false);
        var delays = Levels(setup.Settings.GetValueOrDefault("messageDelayLevel"));
        var ranges = await reader.DelayedAsync(delays.Count).ConfigureAwait(false);
        var found = new List<WaitingMessage>();
        foreach (var range in ranges)
        {
            var delay = (long?)delays[range.Id]?.TotalMilliseconds;
            var level = range.Id + 1;
            WaitingMessage Keep(MessageRecord record) =>
                new(new(record), master.Group, master.Address, record.StoreTimestamp + delay, level);
            found.AddRange(await reader.PullAsync(range.Take(MaxPerQueue), Keep).ConfigureAwait(false));
        }

        return WaitingMessages.Of(found, ranges.Sum(static range => range.Count));
    }

    private async Task<WaitingMessages> ReadTimedAsync(CancellationToken cancellationToken)
    {
        var call = gateway.Context with { Token = cancellationToken };
        var (found, isCut) = await WaitingQueues.TimedAsync(call, time.GetUtcNow(), MaxTimerMessages, (record, due) =>
        {
            var (name, address) = HolderOf(record);
            return new WaitingMessage(new(record), name, address, due);
        }).ConfigureAwait(false);
        return WaitingMessages.Of([.. found.OrderBy(static message => message.DueAt).Take(MaxPerQueue)], isCut ? null : found.Count);
    }

    private async Task<WaitingMessages> ReadHalfAsync(BrokerState master, CancellationToken cancellationToken)
    {
        var settings = await gateway.Admin.Brokers.GetConfigAsync(master.Address, cancellationToken).ConfigureAwait(false);
        var most = (int?)WaitingQueues.Number(settings.GetValueOrDefault("transactionCheckMax"));
        var (open, isCut) = await WaitingQueues.OpenHalvesAsync(
            ReaderOf(master, cancellationToken), 10 * MaxPerQueue,
            record => new WaitingMessage(new(record), master.Group, master.Address, Checks: ChecksOf(record), MaxChecks: most))
            .ConfigureAwait(false);
        return WaitingMessages.Of(open, isCut ? null : open.Count);
    }

    private async Task<WaitingMessages> ReadGivenUpAsync(CancellationToken cancellationToken)
    {
        var found = new List<WaitingMessage>();
        var total = 0L;
        var scan = new TopicScan
        {
            Topic = TopicNames.TransCheckMaxTime,
            NewestFirst = true,
            Progress = progress => total = progress.Total,
        };
        await foreach (var record in gateway.Admin.Messages.ScanAsync(scan, cancellationToken).ConfigureAwait(false))
        {
            var (name, address) = HolderOf(record);
            found.Add(new WaitingMessage(new(record), name, address, Checks: ChecksOf(record)));
            if (found.Count >= MaxPerQueue) break;
        }

        return WaitingMessages.Of(found, total);
    }

    private (string Name, string Address) HolderOf(MessageRecord record)
    {
        var stored = record.StoreHost.ToString();
        var group = poller.Current.Groups.FirstOrDefault(group => group.Nodes.Any(node => node.IsAt(stored)));
        return (group?.Name ?? stored, group?.Master?.Address ?? stored);
    }

    private static int ChecksOf(MessageRecord record) =>
        (int)(WaitingQueues.Number(MessageProperties.Get(record.Properties.Span, MessageProperties.TransactionCheckTimes)) ?? 0);
}
