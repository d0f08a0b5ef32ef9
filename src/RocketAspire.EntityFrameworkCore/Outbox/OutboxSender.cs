using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json;
using Microsoft.Extensions.Logging;
using RocketAspire.Client;
using RocketAspire.Client.Messages;
using RocketAspire.Remoting;

namespace RocketAspire.EntityFrameworkCore.Outbox;

/// <summary>Sends one round of rows, the keys in parallel and the rows of each key in turn, and then records the results.</summary>
/// <remarks>
/// After its first row, a key sends batches of up to 64, which a broker stores whole and in order. One round trip for each message would
/// keep a busy key from catching up after an outage. A round waits for its slowest send.
/// </remarks>
/// <param name="maySend">False: the relay stops or has lost its lease.</param>
internal sealed class OutboxSender(OutboxTarget target, Func<bool> maySend) : IDisposable
{
    private const int MaxLargeSends = 4;

    // A batch then has at most 1 MB.
    private const int MaxBatchRows = 64;

    private readonly SemaphoreSlim _largeSends = new(MaxLargeSends);
    private readonly ConcurrentQueue<PendingMessage> _sent = new();
    private readonly ConcurrentQueue<Failure> _failed = new();
    private readonly ConcurrentDictionary<long, (PendingMessage Row, DateTimeOffset DueAt)> _postponed = new();

    public IReadOnlyCollection<PendingMessage> Sent => _sent;

    /// <summary>The cluster took no message, and the cause wasn't a topic or a message.</summary>
    public bool IsClusterDown => _sent.IsEmpty && _failed.Any(static failure => failure.IsOutage);

    /// <summary>The sends that failed for a cause that can pass.</summary>
    public IEnumerable<(string Topic, TimeSpan Took)> Failed =>
        _failed.Where(static one => !one.IsRefused).Select(static one => (one.Row.Topic, one.Took));

    public Task SendAsync(IEnumerable<PendingMessage> page, CancellationToken token) =>
        Task.WhenAll(page.GroupBy(static row => row.KeyHash).Select(key => SendKeyAsync([.. key], token)));

    /// <param name="early">Postponed rows that were offered before they are due. They stay postponed through an outage.</param>
    public async Task RecordAsync(IEnumerable<PendingMessage> early, CancellationToken token)
    {
        if (!_sent.IsEmpty) await target.Store.DeleteAsync(_sent, token).ConfigureAwait(false);
        if (!_postponed.IsEmpty) await target.Store.PostponeAsync([.. _postponed.Values], token).ConfigureAwait(false);
        var earlyIds = early.Select(static row => row.Id).ToHashSet();
        var failed = _failed.Where(one => one.IsRefused || !earlyIds.Contains(one.Row.Id));
        // The texts of an outage differ only in their details, and one statement for each row would be slow.
        foreach (var same in failed.GroupBy(static one => (one.Row.Topic, one.Row.Attempts, one.IsRefused ? one.Error : null)))
        {
            var (first, rows, settings) = (same.First(), same.Select(static one => one.Row).ToList(), target.Settings);
            var delay = TimeSpan.FromMilliseconds(Math.Min(
                settings.PollInterval.TotalMilliseconds * Math.Pow(2, first.Row.Attempts), settings.MaxRetryDelay.TotalMilliseconds));
            await target.Store.FailAsync(rows, DeadLetters.Fit(first.Error), first.IsRefused, delay, token).ConfigureAwait(false);
            var level = first.Row.Attempts > 0 ? LogLevel.Debug : first.IsRefused ? LogLevel.Error : LogLevel.Warning;
            Log.SendFailed(target.Logger, level, target, rows.Count, first.Row.Topic, first.Row.MessageId, first.Error);
        }
    }

    public void Dispose() => _largeSends.Dispose();

    /// <summary>A row leaves only with or after the acknowledgement of the one before it. The order depends on this rule alone.</summary>
    private async Task SendKeyAsync(List<PendingMessage> rows, CancellationToken token)
    {
        var triesBatches = true;
        for (var next = 0; next < rows.Count;)
        {
            // The first row goes alone, because brokers check less in a batch.
            if (next > 0 && triesBatches && BatchOf(rows.Skip(next)) is { Count: > 1 } batch)
            {
                triesBatches = await SendBatchAsync(batch, token).ConfigureAwait(false);
                if (triesBatches) batch.ForEach(_ => _sent.Enqueue(rows[next++]));
                continue;
            }

            var row = rows[next++];
            if (!IsDue(row)) return;
            if (!await (row.Body is null ? SendLargeAsync(row, token) : SendOneAsync(row, token)).ConfigureAwait(false)) return;
            if (!_postponed.ContainsKey(row.Id)) _sent.Enqueue(row);
        }
    }

    /// <summary>No relay sets a longer delay than the limit, so a later time comes from a clock that was ahead.</summary>
    private bool IsDue(PendingMessage row)
    {
        var leftMs = row.RetryAtMs - target.Time.GetUtcNow().ToUnixTimeMilliseconds();
        return leftMs <= 0 || leftMs > target.Settings.MaxRetryDelay.TotalMilliseconds;
    }

    /// <summary>Returns the first messages that a batch can contain.</summary>
    private static List<RocketMQMessage> BatchOf(IEnumerable<PendingMessage> rows)
    {
        try
        {
            return
            [
                .. rows.Take(MaxBatchRows).TakeWhile(static row => row is { Body: not null, Attempts: 0 })
                    .Select(static row => OutboxCodec.Read(row.MessageId, row.Topic, row.Headers!, row.Body!))
                    .TakeWhile(static message => message is { DelayLevel: null, DeliverAt: null, LiteTopic: null }),
            ];
        }
        catch (Exception e) when (e is JsonException or ArgumentException)
        {
            return [];
        }
    }

    /// <summary>False: the rows must go one by one, which finds the one that fails and its reason.</summary>
    private async Task<bool> SendBatchAsync(List<RocketMQMessage> batch, CancellationToken token)
    {
        try
        {
            return maySend() && (await target.Producer.SendBatchAsync(batch, token).ConfigureAwait(false)).IsAcknowledged;
        }
        catch (Exception)
        {
            return false;
        }
    }

    private async Task<bool> SendLargeAsync(PendingMessage row, CancellationToken token)
    {
        using var turn = await SemaphoreTurn.TakeAsync(_largeSends, CancellationToken.None).ConfigureAwait(false);
        // During an outage each send waits for its timeout, and a page of large messages would wait for 125 of these in turn.
        return maySend() && !IsClusterDown
            && (await target.Store.ReadLargeAsync(row, token).ConfigureAwait(false) is not { } whole
                || await SendOneAsync(whole, token).ConfigureAwait(false));
    }

    /// <summary>True: the next row of its key may follow.</summary>
    private async Task<bool> SendOneAsync(PendingMessage row, CancellationToken token)
    {
        if (!maySend()) return false;
        var began = target.Time.GetTimestamp();
        try
        {
            var message = OutboxCodec.Read(row.MessageId, row.Topic, row.Headers!, row.Body!, target.Dates);
            using var span = ContinueTrace(message);
            var result = await SendOrPostponeAsync(row, message, token).ConfigureAwait(false);
            if (result is not { IsAcknowledged: false }) return true;
            Fail($"the broker stored the message less safely than it is configured to: {result.Status} {result.Remark}", false, true);
        }
        catch (OperationCanceledException) when (token.IsCancellationRequested)
        {
            // The row stays as it is for the next relay.
        }
        catch (RocketMQException e)
        {
            Fail(e.Explanation, !e.IsTransient, e.IsTransient && e is not RocketMQTopicNotFoundException);
        }
        catch (Exception e)
        {
            Fail(e.Message, e is ArgumentException or JsonException, false);
        }

        return false;

        void Fail(string error, bool isRefused, bool isOutage) =>
            _failed.Enqueue(new(row with { Headers = null, Body = null }, error, isRefused, isOutage, target.Time.GetElapsedTime(began)));
    }

    /// <summary>Null: the broker doesn't take the message's delay yet.</summary>
    private async Task<SendResult?> SendOrPostponeAsync(PendingMessage row, RocketMQMessage message, CancellationToken token)
    {
        try
        {
            return await target.Producer.SendAsync(message, token).ConfigureAwait(false);
        }
        catch (RocketMQException e) when (message is not { DeliverAt: null, DeliverAfter: null } && PostponedRows.RefusesDelay(e))
        {
            var dueAt = OutboxCodec.Read(row.MessageId, row.Topic, row.Headers!, row.Body!).DeliverAt!.Value;
            if (dueAt <= target.Dates.GetUtcNow())
                return await target.Producer.SendAsync(message with { DeliverAt = null, DeliverAfter = null }, token).ConfigureAwait(false);
            _postponed[row.Id] = (row with { Headers = null, Body = null }, dueAt);
            return null;
        }
    }

    /// <summary>Makes the span of each attempt a part of the publisher's trace.</summary>
    private static Activity? ContinueTrace(RocketMQMessage message) =>
        ClientTelemetry.Source.HasListeners() && ActivityContext.TryParse(
            message.Properties.GetValueOrDefault(ClientTelemetry.TraceParent),
            message.Properties.GetValueOrDefault(ClientTelemetry.TraceState), isRemote: true, out var parent)
            ? ClientTelemetry.Source.StartActivity($"outbox {message.Topic}", ActivityKind.Internal, parent)
            : null;

    private sealed record Failure(PendingMessage Row, string Error, bool IsRefused, bool IsOutage, TimeSpan Took);
}
