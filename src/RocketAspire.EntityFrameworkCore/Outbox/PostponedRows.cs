using RocketAspire.Client;

namespace RocketAspire.EntityFrameworkCore.Outbox;

/// <summary>Selects the rows to send among those whose delay a broker has refused.</summary>
/// <remarks>
/// A row leaves at the latest when it is due. Before that, the relay offers only the earliest one, and more while brokers take them. So it
/// needs to know neither a broker's limit nor its clock, and the number of waiting rows costs nothing.
/// </remarks>
internal sealed class PostponedRows(OutboxTarget target)
{
    private long? _lookedAt;
    private long _offeredAt;
    private TimeSpan _offerPause;
    private int _offerRows = 1;

    /// <summary>Whether brokers have taken all rows of the last page, so that the next one follows at once.</summary>
    public bool HasMore { get; private set; }

    /// <summary>Whether the rows of the last page aren't due yet.</summary>
    public bool IsOffering { get; private set; }

    private bool MayLook => HasMore || _lookedAt is not { } last || target.Time.GetElapsedTime(last) >= target.Settings.PollInterval;

    private bool MayOffer => _offerPause == TimeSpan.Zero || target.Time.GetElapsedTime(_offeredAt) >= _offerPause;

    /// <summary>Whether the broker has no timers, or none that last as long as the delay of a message.</summary>
    public static bool RefusesDelay(RocketMQException error) =>
        error is RocketMQNotSupportedException
        || error.Message.Contains("timer message illegal", StringComparison.Ordinal)
        || error.Message.Contains("timer message is not enabled", StringComparison.Ordinal);

    /// <param name="dueAtMs">When the earliest row is due.</param>
    public bool HasWork(long dueAtMs) => MayLook && (MayOffer || dueAtMs <= target.Dates.GetUtcNow().ToUnixTimeMilliseconds());

    public async Task<List<PendingMessage>> ReadAsync(CancellationToken token)
    {
        IsOffering = false;
        if (!MayLook) return [];
        (_lookedAt, HasMore) = (target.Time.GetTimestamp(), false);
        var due = await target.Store.ReadPostponedAsync(target.Dates.GetUtcNow(), IOutboxStore.PageRows, token).ConfigureAwait(false);
        IsOffering = due.Count == 0 && MayOffer;
        return IsOffering ? await target.Store.ReadPostponedAsync(DateTimeOffset.MaxValue, _offerRows, token).ConfigureAwait(false) : due;
    }

    public void FoundNone() => (_lookedAt, HasMore) = (target.Time.GetTimestamp(), false);

    public void Passed(List<PendingMessage> page, IEnumerable<PendingMessage> sent)
    {
        HasMore = page.Count > 0 && !page.Except(sent).Any();
        if (!IsOffering) return;
        _offeredAt = target.Time.GetTimestamp();
        _offerRows = HasMore ? Math.Min(_offerRows * 2, IOutboxStore.PageRows) : 1;
        var longerTicks = Math.Min(_offerPause.Ticks * 2, target.Settings.MaxRetryDelay.Ticks);
        _offerPause = HasMore ? TimeSpan.Zero : TimeSpan.FromTicks(Math.Max(longerTicks, target.Settings.PollInterval.Ticks));
    }
}
