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

    /// <summary>The broker groups whose messages of this kind a list lacks. Only a master knows which waits have ended.</summary>
    public IEnumerable<string> Skipped(WaitingKind kind)
    {
        var needsMaster = kind is WaitingKind.Delayed or WaitingKind.Half;
        return poller.Current.Groups
            .Where(group => needsMaster ? group.Master is null : !group.Nodes.Any(static node => node.Answers))
            .Select(static group => group.Name);
    }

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

    private BrokerReader ReaderOf(BrokerState master, CancellationToken cancellationToken) =>
        new(gateway.Context with { Token = cancellationToken }, master.Address);

    private IEnumerable<BrokerState> Masters() => poller.Current.Groups.Select(static group => group.Master).OfType<BrokerState>();

    private async Task<WaitingMessages> ReadDelayedAsync(BrokerState master, CancellationToken cancellationToken)
    {
        var reader = ReaderOf(master, cancellationToken);
        var setup = await reader.Setup.ConfigureAwait(false);
        var delays = WaitingQueues.Levels(setup.Settings.GetValueOrDefault("messageDelayLevel"));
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
        var call = gateway.Context with { Admin = gateway.Context.Reader, Token = cancellationToken };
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
        await foreach (var record in gateway.Context.Reader.Messages.ScanAsync(scan, cancellationToken).ConfigureAwait(false))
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
