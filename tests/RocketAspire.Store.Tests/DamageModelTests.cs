using System.Text;
using RocketAspire.Protocol.Messages;
using RocketAspire.TestSupport.Disks;
using static RocketAspire.Store.Tests.StoreTesting;

namespace RocketAspire.Store.Tests;

/// <summary>
/// A seeded history: messages, a stop, damage at any place of the log, the loss of derived files, then restarts of each kind with
/// further messages. The damage may cost as many messages as it touches, and no message changes its offset.
/// </summary>
public sealed class DamageModelTests
{
    private static readonly (string Topic, int Id)[] Queues = [("Orders", 0), ("Orders", 1), ("Parcels", 0)];
    private static readonly string[] Derived = ["index", "consumequeue", "rocketaspire.mark"];

    private readonly List<(string Body, (string Topic, int Id) Queue, AppendResult Place)> _sent = [];
    private readonly List<string> _history = [];

    public static TheoryData<int> Seeds => [.. Enumerable.Range(0, 100)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task Damage_costs_only_the_messages_that_it_touches(int seed)
    {
        var random = new Random(seed);
        var options = Options with { Flush = FlushMode.Async };
        var device = new PowerLossDevice(seed);
        // No loss of power here, and no kill with a lost mark: damage behind the restart point then looks like an unfinished write.
        var isKilled = random.Next(2) == 0;
        await using (var store = await OpenAsync(device, options))
        {
            await SendAsync(store, random, 70);
            if (Note(isKilled, "kill")) device = device.ProcessKilled();
        }

        var touched = Damage(device, random);
        for (var start = 0; start < 3; start++)
        {
            RemoveDerivedFile(device, random, mayLoseMark: start == 0 && !isKilled);
            await using var store = await OpenAsync(device, options);
            await SendAsync(store, random, random.Next(6));
            Check(store, touched);
            if (Note(random.Next(3) == 0, "kill")) device = device.ProcessKilled();
            else if (Note(random.Next(2) == 0, "power loss")) device = device.PowerCycle();
        }
    }

    private bool Note(bool happens, string what)
    {
        if (happens) _history.Add(what);
        return happens;
    }

    private async Task SendAsync(MessageStore store, Random random, int count)
    {
        _history.Add($"start, {count} messages");
        for (var i = 0; i < count; i++)
        {
            var (queue, body) = (Queues[random.Next(Queues.Length)], $"{_sent.Count}{new string('x', random.Next(200))}");
            _sent.Add((body, queue, store.AppendOk(Message(body, queue.Topic, queue.Id, keys: "k"))));
        }

        var end = store.MaxPhysicalOffset;
        Assert.True(await store.WaitFlushedAsync(end, TimeSpan.FromSeconds(20), Ct));
        store.CatchUp();
    }

    /// <returns>The numbers of the messages that it touches.</returns>
    private HashSet<int> Damage(PowerLossDevice device, Random random)
    {
        var record = _sent[random.Next(_sent.Count)].Place;
        var isSector = random.Next(3) == 0;
        // Half of the flipped bits lie in the fields that place a record, which no checksum covers.
        var within = random.Next(2) == 0 ? MessageRecordView.BornHostPosition - 8 : (int)(record.EndOffset - record.PhysicalOffset);
        var at = record.PhysicalOffset + random.Next(within);
        if (isSector) at -= at % 512;
        var bytes = new byte[isSector ? 512 : 1];
        var size = Options.CommitLogFileSizeBytes;
        using var file = device.Open(Path.Combine(Root, "commitlog", $"{at - (at % size):D20}"), create: false);
        if (!isSector)
        {
            file.Read(at % size, bytes);
            bytes[0] ^= (byte)(1 << random.Next(8));
        }

        file.Write(at % size, bytes);
        file.Flush();
        _history.Add(isSector ? $"zeros at {at}" : $"byte {at - record.PhysicalOffset} behind {record.PhysicalOffset} is {bytes[0]}");
        var end = at + bytes.Length;
        return [.. Enumerable.Range(0, _sent.Count).Where(i => _sent[i].Place.PhysicalOffset < end && _sent[i].Place.EndOffset > at)];
    }

    private void RemoveDerivedFile(PowerLossDevice device, Random random, bool mayLoseMark)
    {
        if (random.Next(2) == 0) return;
        var name = Derived[random.Next(mayLoseMark ? 3 : 2)];
        _history.Add($"{name} is lost");
        if (name.Contains('.', StringComparison.Ordinal)) device.DeleteFile(Path.Combine(Root, name));
        else device.DeleteDirectory(Path.Combine(Root, name));
    }

    private void Check(MessageStore store, HashSet<int> touched)
    {
        var found = Queues.SelectMany(queue => Read(store, queue).Select(message => (message.Body, queue, message.Offset))).ToList();
        var missing = Enumerable.Range(0, _sent.Count)
            .Where(i => !touched.Contains(i) && !found.Contains((_sent[i].Body, _sent[i].Queue, _sent[i].Place.QueueOffset)))
            .ToList();
        // A record with a changed queue id may take the place of one in that queue. The store can't tell which is the damaged one.
        var displacing = touched.Count(i => found.Exists(message => message.Body == _sent[i].Body && message.queue != _sent[i].Queue));
        Assert.True(missing.Count <= displacing, $"{string.Join(", ", missing)} are missing after: {string.Join("; ", _history)}");
        Assert.Distinct(found.Select(static message => message.Body));
    }

    /// <summary>As a consumer does, which goes on where each answer tells it to.</summary>
    private static IEnumerable<(string Body, long Offset)> Read(MessageStore store, (string Topic, int Id) queue)
    {
        for (var (at, end) = store.QueueBounds(queue.Topic, queue.Id); at < end;)
        {
            var read = store.ReadQueue(queue.Topic, queue.Id, at, 32, 1 << 20, null);
            Assert.True(read.NextBeginOffset > at, $"{queue} stays at {at}: {read.Status}");
            foreach (var record in MessageRecordCodec.DecodeAll(read.Body))
                yield return (Encoding.UTF8.GetString(record.Body.Span), record.QueueOffset);
            at = read.NextBeginOffset;
        }
    }
}
