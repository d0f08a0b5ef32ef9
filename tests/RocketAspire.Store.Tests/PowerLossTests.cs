using System.Text;
using RocketAspire.Protocol.Messages;
using RocketAspire.TestSupport.Disks;
using static RocketAspire.Store.Tests.StoreTesting;

namespace RocketAspire.Store.Tests;

public sealed class PowerLossTests
{
    /// <summary>Power goes at every single operation of a short life.</summary>
    [Fact]
    public async Task Every_message_that_was_acknowledged_is_there_after_power_went_at_any_operation()
    {
        long operations;
        {
            var whole = new PowerLossDevice();
            await LiveAsync(whole, new Random(1), 24);
            operations = whole.Operations;
        }

        Assert.True(operations > 100, $"only {operations} operations");
        for (var at = 1L; at <= operations + 1; at++)
            await LoseAndCheckAsync(new PowerLossDevice((int)at) { PowerOffAt = at }, new Random(1), 24, $"operation {at}");
    }

    /// <summary>On Windows, a file that stays open can keep its folder from being deleted.</summary>
    [Fact]
    public async Task No_file_stays_open_after_the_disk_has_failed_during_a_run_or_early_in_its_recovery()
    {
        var whole = new PowerLossDevice();
        await LiveAsync(whole, new Random(1), 24);
        for (var at = 1; at <= whole.Operations; at += 3)
        {
            var device = new PowerLossDevice(at) { PowerOffAt = at };
            await LiveAsync(device, new Random(1), 24);
            Assert.Empty(device.OpenPaths());
            device.PowerOff();
            for (var recoveryAt = 1; recoveryAt <= 4; recoveryAt++)
            {
                var again = device.PowerCycle();
                again.PowerOffAt = recoveryAt;
                await LiveAsync(again, new Random(1), 0, "boot-1");
                Assert.Empty(again.OpenPaths());
            }
        }
    }

    [Fact]
    public async Task No_file_stays_open_after_the_disk_has_failed_while_a_message_entered_its_queue_and_the_index()
    {
        for (var at = 1; at <= 12; at++)
        {
            var device = new PowerLossDevice();
            await using (var store = await OpenAsync(device, Options with { Confirm = ConfirmMode.Manual }))
            {
                var stored = await store.StoreAsync(Message("a", uniqKey: "u"));
                device.PowerOffAt = device.Operations + at;
                store.SetConfirmOffset(stored.EndOffset);
                store.CatchUp();
            }

            Assert.Empty(device.OpenPaths());
        }
    }

    /// <summary>Longer lives with several losses in a row, also during recovery.</summary>
    [Fact]
    public async Task Every_message_that_was_acknowledged_survives_losses_in_a_row()
    {
        for (var seed = 1; seed <= 50; seed++)
        {
            var random = new Random(seed);
            var device = new PowerLossDevice(seed);
            var acknowledged = new Dictionary<long, string>();
            for (var life = 0; life < 4; life++)
            {
                device.PowerOffAt = device.Operations + 1 + random.Next(life == 0 ? 250 : 120);
                foreach (var (offset, body) in await LiveAsync(device, random, 30, $"boot-{life}")) acknowledged[offset] = body;
                device.PowerOff();
                device = device.PowerCycle();
            }

            await CheckAsync(device, acknowledged, $"seed {seed}");
        }
    }

    [Fact]
    public async Task With_async_flush_a_killed_process_loses_nothing_that_was_appended()
    {
        for (var seed = 0; seed < 20; seed++)
        {
            var device = new PowerLossDevice(seed);
            var store = await OpenAsync(device, Options with { Flush = FlushMode.Async, FlushIntervalMs = 60_000 });
            var appended = new Dictionary<long, string>();
            for (var i = 0; i < 5 + (seed * 3); i++) appended[store.AppendOk(Message($"m{i}", uniqKey: $"u{i}")).PhysicalOffset] = $"m{i}";
            var disk = device.ProcessKilled();
            await store.DisposeAsync();

            await CheckAsync(disk, appended, $"seed {seed}");
        }
    }

    private static async Task LoseAndCheckAsync(PowerLossDevice device, Random random, int messages, string where)
    {
        var acknowledged = await LiveAsync(device, random, messages);
        device.PowerOff();
        await CheckAsync(device.PowerCycle(), acknowledged, where);
    }

    /// <summary>Opens, writes, cuts nothing, closes; until the power goes. Answers what was acknowledged as on disk.</summary>
    private static async Task<Dictionary<long, string>> LiveAsync(
        PowerLossDevice device,
        Random random,
        int messages,
        string boot = "boot-0"
    )
    {
        var acknowledged = new Dictionary<long, string>();
        try
        {
            await using var store = await OpenAsync(device, Options with { CheckpointIntervalMs = 1, BootId = () => boot });
            for (var i = 0; i < messages;)
            {
                // Up to four share a write.
                var bodies = Enumerable.Range(i, random.Next(1, 5)).Select(n => $"m{n}-" + new string('x', random.Next(700))).ToList();
                var appends = bodies
                    .Select(body => new PendingAppend(Message(body, queueId: random.Next(3), uniqKey: $"u{i++}")))
                    .ToList();
                store.AppendCombined(appends);
                if (!appends.TrueForAll(static append => append.Result.IsOk)) break;
                if (random.Next(3) == 0) continue;
                if (!await store.WaitFlushedAsync(appends[^1].Result.EndOffset, TimeSpan.FromSeconds(20), CancellationToken.None))
                    throw new TimeoutException("A flush took more than 20 s.");
                foreach (var (append, body) in appends.Zip(bodies)) acknowledged[append.Result.PhysicalOffset] = body;
            }
        }
        catch (IOException)
        {
            // The power went.
        }

        return acknowledged;
    }

    private static async Task CheckAsync(PowerLossDevice disk, Dictionary<long, string> acknowledged, string where)
    {
        await using var store = await OpenAsync(disk, Options with { BootId = static () => "boot-9" });
        foreach (var (offset, body) in acknowledged)
        {
            var record = store.ReadRecord(offset);
            Assert.True(record is not null, $"{where}: nothing at {offset}, the log ends at {store.MaxPhysicalOffset}");
            Assert.Equal(body, Encoding.UTF8.GetString(record.Body.Span));
            var read = store.ReadQueue(record.Topic, record.QueueId, record.QueueOffset, 1, 1, null);
            Assert.True(
                read.Status == QueueReadStatus.Found,
                $"{where}: {record.Topic}/{record.QueueId} at {record.QueueOffset} is {read.Status} of "
                    + $"{store.QueueBounds(record.Topic, record.QueueId)}"
            );
            Assert.Equal(offset, MessageRecordCodec.DecodeAll(read.Body)[0].PhysicalOffset);
            var key = MessageProperties.Get(record.Properties.Span, MessageProperties.UniqKey)!;
            Assert.True(
                store.Queries.FindByKey(record.Topic, key, 64, 0, long.MaxValue).Contains(offset),
                $"{where}: {key} isn't in the index"
            );
        }

        // Whatever survived, it is whole, without holes, and goes on.
        for (var queue = 0; queue < 3; queue++)
        {
            var bodies = store.Bodies(queueId: queue);
            Assert.Equal(store.QueueBounds("T", queue).Max, bodies.Count);
            Assert.Equal(bodies.Count, store.AppendOk(Message("next", queueId: queue)).QueueOffset);
        }
    }
}
