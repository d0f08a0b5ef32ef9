using RocketAspire.Console.Settings;

namespace RocketAspire.Console.Alerts;

/// <summary>
/// Holds what targets have not received yet, and tries again until they have. All that waits for a target goes out as one message, so that
/// neither a large outage nor the end of a target's own outage floods it. Thread-safe.
/// </summary>
/// <remarks>A target may receive a message twice when its answer was lost, and a restart repeats at most the last one.</remarks>
internal sealed class AlertOutbox(Dictionary<string, Delivery> deliveries, AlertSender sender, TimeProvider time)
{
    /// <summary>The outbox drops the oldest reports above this number.</summary>
    public const int MaxPending = 500;

    /// <summary>Chat robots accept 20 messages a minute.</summary>
    private static readonly TimeSpan Gap = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan FirstRetry = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LongestRetry = TimeSpan.FromMinutes(10);

    private readonly Lock _lock = new();

    /// <summary>The settings that each delivery is about, by name of the target.</summary>
    private readonly Dictionary<string, AlertTarget> _targets = new(StringComparer.Ordinal);

    public Dictionary<string, Delivery> Deliveries
    {
        get
        {
            lock (_lock) return new(deliveries, StringComparer.Ordinal);
        }
    }

    /// <summary>Starts afresh with each new or changed target. A new receiver gets the open problems, whose end it will hear.</summary>
    /// <param name="open">The beginnings that were reported and have not ended.</param>
    public void Follow(IReadOnlyList<AlertTarget> targets, IEnumerable<ProblemReport> open)
    {
        lock (_lock)
        {
            foreach (var target in targets)
            {
                var (before, delivery) = (_targets.GetValueOrDefault(target.Name, target), deliveries.GetValueOrDefault(target.Name));
                _targets[target.Name] = target;
                if (delivery is not null && before == target) continue;
                var pending = delivery?.Pending ?? [];
                var isNewReceiver = delivery is null || (before.Url, before.To) != (target.Url, target.To);
                var missed = isNewReceiver ? open.ExceptBy(pending.Select(IdentityOf), IdentityOf) : [];
                deliveries[target.Name] = new Delivery { Pending = [.. missed.Concat(pending).TakeLast(MaxPending)] };
            }
        }

        static (string, ProblemKind, string, DateTimeOffset) IdentityOf(ProblemReport report) =>
            (report.Cluster, report.Problem.Kind, report.Problem.Subject, report.Since);
    }

    public void Add(IReadOnlyCollection<ProblemReport> reports, IReadOnlyList<AlertTarget> targets)
    {
        lock (_lock)
        {
            foreach (var target in targets)
            {
                var delivery = deliveries.GetValueOrDefault(target.Name) ?? new Delivery();
                deliveries[target.Name] = delivery with { Pending = [.. delivery.Pending.Concat(reports).TakeLast(MaxPending)] };
            }
        }
    }

    public async Task<bool> SendDueAsync(AlertSettings settings, AlertLinks links, CancellationToken cancellationToken)
    {
        List<AlertTarget> due;
        lock (_lock)
        {
            foreach (var removed in deliveries.Keys.Except(settings.Targets.Select(static target => target.Name)).ToList())
                deliveries.Remove(removed);
            var now = time.GetUtcNow();
            due =
            [
                .. settings.Targets.Where(target =>
                    deliveries.GetValueOrDefault(target.Name) is { Pending.Count: > 0 } delivery && delivery.NextAt <= now
                ),
            ];
        }

        await Task.WhenAll(due.Select(target => SendAsync(target, settings.Rules, links, cancellationToken))).ConfigureAwait(false);
        return due.Count > 0;
    }

    /// <summary>Sends a test message, whose result becomes the target's state. After a success, what waits is due at once.</summary>
    public async Task<string?> TestAsync(AlertTarget target, AlertMessage message, CancellationToken cancellationToken)
    {
        try
        {
            var refused = await sender.SendAsync(target, message, cancellationToken).ConfigureAwait(false);
            Note(delivery => new Delivery { Pending = delivery.Pending, DeliveredAt = time.GetUtcNow(), Refused = refused });
            return refused;
        }
        catch (AlertNotSentException e)
        {
            Note(delivery => delivery with { Problem = e.Message });
            throw;
        }

        void Note(Func<Delivery, Delivery> result)
        {
            lock (_lock)
                if (deliveries.TryGetValue(target.Name, out var delivery)) deliveries[target.Name] = result(delivery);
        }
    }

    private async Task SendAsync(AlertTarget target, AlertRules rules, AlertLinks links, CancellationToken cancellationToken)
    {
        IReadOnlyList<ProblemReport> reports;
        lock (_lock) reports = deliveries[target.Name].Pending;
        string? problem = null, refused = null;
        try
        {
            refused = await sender.SendAsync(target, AlertMessage.Of(reports, rules, links), cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            // A failure that isn't recorded would be repeated every second.
            problem = e.Message;
        }

        var now = time.GetUtcNow();
        lock (_lock)
        {
            if (!deliveries.TryGetValue(target.Name, out var delivery)) return;
            if (problem is null)
            {
                var sent = reports.ToHashSet<object>(ReferenceEqualityComparer.Instance);
                deliveries[target.Name] = new Delivery
                {
                    Pending = [.. delivery.Pending.Where(report => !sent.Contains(report))],
                    DeliveredAt = now,
                    Refused = refused,
                    NextAt = now + Gap,
                };
                return;
            }

            var wait = FirstRetry * Math.Pow(2, Math.Min(delivery.Failures, 10));
            deliveries[target.Name] = delivery with
            {
                Failures = delivery.Failures + 1,
                Problem = problem,
                NextAt = now + (wait < LongestRetry ? wait : LongestRetry),
            };
        }
    }
}
