using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Broker.Popping;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Store.Devices;
using RocketAspire.TestSupport.Disks;

namespace RocketAspire.Broker.Tests;

/// <summary>Each table's file, damaged at each of its bytes, gives way to its copy.</summary>
public sealed class TableFileDamageTests
{
    private const string Folder = "/store/config";

    private static readonly LiveOptions Configuration =
        new(new BrokerOptions { BrokerName = "broker-a", Store = TestBroker.StoreIn("/store") });

    public static TheoryData<string, string, string> Tables => new()
    {
        { "offsets", """{"offsetTable":{"orders@workers":{"0":5}}}""", """{"offsetTable":{"orders@workers":{"0":7,"1":9}}}""" },
        { "delays", """{"offsetTable":{"3":1}}""", """{"offsetTable":{"3":2,"4":77}}""" },
        { "modes", Mode("PULL"), Mode("POP") },
        { "topics", Topic(4), Topic(8) },
        { "groups", Group(3), Group(16) },
    };

    [Fact]
    public async Task A_timer_writes_nothing_while_the_start_repairs_the_file()
    {
        var storage = new RepairingStorage();
        using var file = new TableFile(new ConsumerOffsetTable(), storage, NullLogger.Instance, isProgress: true);
        var loading = file.LoadAsync(Ct);

        var saving = file.TrySaveAsync();
        storage.Repaired.SetResult();
        await Task.WhenAll(loading, saving);

        Assert.Equal(0, storage.Writes);
    }

    [Theory]
    [MemberData(nameof(Tables))]
    public async Task Damage_at_any_byte_leaves_the_copy(string name, string before, string after)
    {
        var old = Make(name);
        old.ReplaceFromJson(Encoding.UTF8.GetBytes(before));
        var expected = Encoding.UTF8.GetString(old.ToJson());
        for (var at = 0; at < after.Length; at++)
        {
            foreach (var isCut in (bool[])[true, false])
            {
                var damaged = Encoding.UTF8.GetBytes(after);
                damaged[at] = 0;
                var device = new PowerLossDevice();
                var table = Make(name);
                Write(device, $"{Folder}/{table.FileName}", isCut ? damaged[..at] : damaged);
                Write(device, $"{Folder}/{table.FileName}.bak", Encoding.UTF8.GetBytes(before));
                using var file = new TableFile(table, Folder, device, NullLogger.Instance);
                await file.LoadAsync(Ct);
                var read = Encoding.UTF8.GetString(table.ToJson());
                Assert.True(expected == read, $"{name}, {(isCut ? "cut" : "zero")} at {at}: {read}");
            }
        }
    }

    private static IReplicatedTable Make(string name) => name switch
    {
        "offsets" => new ConsumerOffsetTable(),
        "delays" => new DelayOffsetTable(),
        "modes" => new RequestModeTable(Configuration),
        "topics" => new TopicConfigTable(Configuration, TimeProvider.System),
        _ => new SubscriptionGroupTable(Configuration, TimeProvider.System),
    };

    private static void Write(PowerLossDevice device, string path, byte[] content)
    {
        device.CreateDirectory("/store");
        device.CreateDirectory(Folder);
        using var file = device.Open(path, create: true);
        file.Write(0, content);
    }

    private static string Mode(string mode) =>
        "{\"messageRequestModeMap\":{\"orders\":{\"workers\":"
        + $"{{\"topic\":\"orders\",\"consumerGroup\":\"workers\",\"mode\":\"{mode}\",\"popShareQueueNum\":1}}" + "}}}";

    private static string Topic(int queues) =>
        "{\"dataVersion\":{\"counter\":1,\"timestamp\":1},\"topicConfigTable\":{\"orders\":"
        + $"{{\"topicName\":\"orders\",\"readQueueNums\":{queues},\"writeQueueNums\":4,\"perm\":6}}" + "}}";

    private static string Group(int retries) =>
        "{\"dataVersion\":{\"counter\":1,\"timestamp\":1},\"subscriptionGroupTable\":{\"workers\":"
        + $"{{\"groupName\":\"workers\",\"retryMaxTimes\":{retries}}}" + "}}";

    /// <summary>Fills the table at once, and ends its read when the test says so.</summary>
    private sealed class RepairingStorage : ITableStorage
    {
        public TaskCompletionSource Repaired { get; } = new();

        public int Writes { get; private set; }

        public async Task<StateRead<T>> ReadAsync<T>(Func<byte[], T> decode, CancellationToken cancellationToken)
            where T : class
        {
            var value = decode("""{"offsetTable":{"orders@workers":{"0":5}}}"""u8.ToArray());
            await Repaired.Task;
            return new(value, "consumerOffset.json", []);
        }

        public Task WriteAsync(ReadOnlyMemory<byte> json)
        {
            Writes++;
            return Task.CompletedTask;
        }
    }
}
