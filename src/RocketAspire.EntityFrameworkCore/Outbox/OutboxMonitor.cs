using System.Diagnostics.Metrics;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Outbox;

/// <summary>Checks the context at the start, and then reads the backlog for the metrics while they have a listener.</summary>
internal sealed class OutboxMonitor(OutboxTarget target, IServiceProvider services) : BackgroundService
{
    public const string MeterName = "RocketAspire.EntityFrameworkCore";

    // The query reads all rows, so it runs less often than the relay's.
    private const int PollsPerReading = 10;

    private volatile RocketMQOutboxStatus? _status;
    private bool _hasWarnedOfRows;

    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        await target.Contexts.CheckAsync(Check).ConfigureAwait(false);
        ClientScope.Current?.WatchOutbox(DescribeBacklogAsync);
        await base.StartAsync(cancellationToken).ConfigureAwait(false);
    }

    public override void Dispose()
    {
        RunningOutboxes.Remove(target);
        base.Dispose();
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var meter = services.GetRequiredService<IMeterFactory>().Create(MeterName);
        Instrument[] gauges =
        [
            Gauge(meter, "pending", "{message}", "Messages that no broker has acknowledged.", static status => status.Pending),
            Gauge(meter, "failed", "{message}", "Pending messages whose last send failed.", static status => status.Failed),
            Gauge(meter, "refused", "{message}", "Failed messages whose cause won't pass by itself.", static status => status.Refused),
            Gauge(meter, "oldest.age", "s", "Age of the oldest pending message.", static status => status.OldestAge.TotalSeconds),
        ];
        var interval = target.Settings.PollInterval * PollsPerReading;
        while (!stoppingToken.IsCancellationRequested)
        {
            try
            {
                var isRead = gauges.Any(static gauge => gauge.Enabled);
                _status = isRead ? await target.Store.GetStatusAsync(stoppingToken).ConfigureAwait(false) : null;
                await WarnOfForgottenRowsAsync(stoppingToken).ConfigureAwait(false);
            }
            catch (Exception)
            {
                // An unknown backlog has no value. The relay and the health check report the cause.
                _status = null;
            }

            await Task.Delay(interval, target.Time, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private void Check(DbContext db)
    {
        foreach (var warning in ModelCheck.Outbox(db)) Log.ModelMayFail(target.Logger, warning);
        RunningOutboxes.Add(target, db);
        target.ChooseStore(db);
        if (target.UsesTables) target.Database.NoteRelay(db);
    }

    private async Task WarnOfForgottenRowsAsync(CancellationToken token)
    {
        if (!target.UsesTables || _hasWarnedOfRows) return;
        var name = await new UnassignedRows(target).FindForgottenAsync(target.Settings.DegradedAfter, token).ConfigureAwait(false);
        _hasWarnedOfRows = name is not null;
        if (name is not null) Log.RowsForgotten(target.Logger, target.Contexts.Name, name);
    }

    private async Task<string?> DescribeBacklogAsync(CancellationToken token)
    {
        // An adoption moves rows from the first query to the second.
        var hasUnassigned = await new UnassignedRows(target).ExistAsync(token).ConfigureAwait(false);
        var next = await target.Store.PeekAsync(token).ConfigureAwait(false);
        var isIdle = next is null || next.DueAtMs > target.Dates.GetUtcNow().ToUnixTimeMilliseconds();
        if (!hasUnassigned && isIdle) return null;
        return await target.Store.GetFailuresAsync(1, token).ConfigureAwait(false) is [var first]
            ? $"{target} can't send to {first.Topic}: {first.Error}"
            : $"{target} has unsent messages";
    }

    private ObservableGauge<double> Gauge(Meter meter, string name, string unit, string text, Func<RocketMQOutboxStatus, double> read)
    {
        KeyValuePair<string, object?>[] tags =
            [new("rocketmq.outbox.context", target.Contexts.Name), new("rocketmq.outbox.connection", target.Connection)];
        return meter.CreateObservableGauge($"rocketmq.outbox.{name}", Measure, unit, text);

        IEnumerable<Measurement<double>> Measure() => _status is { } status ? [new(read(status), tags)] : [];
    }
}
