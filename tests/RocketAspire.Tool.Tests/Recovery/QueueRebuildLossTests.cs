using System.Buffers.Binary;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Recovery;
using static RocketAspire.Tool.Tests.Recovery.StubHosts;

namespace RocketAspire.Tool.Tests.Recovery;

/// <summary>Each start of a node does to its files what Apache's would do.</summary>
public sealed class QueueRebuildLossTests : IAsyncLifetime
{
    private const int FileBytes = 40;
    private const int Blank = -1;

    private static readonly string[] Log = [.. "abc".Select(static letter => new string(letter, FileBytes))];

    private StubHosts _hosts = null!;
    private RecoveryOutcome _outcome = null!;

    public async ValueTask InitializeAsync()
    {
        _hosts = await StartAsync();
        _outcome = new(_hosts.Deployment.Record);
        foreach (var node in (string[])[Master, Slave])
        {
            for (var index = 0; index < Log.Length; index++) _hosts.Write(node, LogFile(index), Log[index]);
            _hosts.Nodes.Stores[node].Queue = static _ => new(2, 4, 0);
        }
    }

    public ValueTask DisposeAsync() => _hosts.DisposeAsync();

    [Fact]
    public async Task A_survivor_that_cuts_its_log_keeps_the_files_and_is_no_source_until_it_has_them_again()
    {
        _hosts.Deployment.Started = Cut;

        var failure = await Assert.ThrowsAsync<ToolException>(() => RepairAsync(Slave));

        Assert.StartsWith("broker-a-s has cut its log", failure.Message);
        await Assert.ThrowsAsync<ToolException>(ResumeAsync);
        Assert.Equal(Log, KeptLog(Slave));

        for (var index = 1; index < Log.Length; index++) _hosts.Write(Slave, LogFile(index), Log[index]);
        EndLogAt(Slave, LogEnd);
        await ResumeAsync();
        Assert.Empty(KeptLog(Slave));
    }

    [Fact]
    public async Task The_next_run_finds_the_cut_of_an_interrupted_repair()
    {
        _hosts.Deployment.Started = static _ => throw new OperationCanceledException();
        await Assert.ThrowsAsync<OperationCanceledException>(() => RepairAsync(Slave));
        Cut(Slave);

        await Assert.ThrowsAsync<ToolException>(ResumeAsync);

        Assert.Equal(Log, KeptLog(Slave));
    }

    [Fact]
    public async Task A_master_is_stopped_although_new_messages_have_filled_the_gap()
    {
        _hosts.Deployment.Started = node =>
        {
            Cut(node);
            for (var index = 1; index < Log.Length; index++) _hosts.Write(node, LogFile(index), new('n', FileBytes));
            EndLogAt(node, LogEnd + 1);
        };

        await Assert.ThrowsAsync<ToolException>(() => RepairAsync(Master));

        Assert.Equal([Master, Master], _hosts.Deployment.Order);
        Assert.Equal(Log, KeptLog(Master));
    }

    [Fact]
    public async Task A_slave_may_drop_half_a_record()
    {
        _hosts.Nodes.Stores[Slave].Runtime["dispatchBehindBytes"] = "5";
        _hosts.Deployment.Started = node => EndLogAt(node, LogEnd - 5);

        await RepairAsync(Slave);

        Assert.Empty(KeptLog(Slave));
    }

    [Fact]
    public async Task Only_a_queue_whose_offsets_have_gone_to_deleted_messages_is_put_back()
    {
        _hosts.Nodes.Stores[Slave].LogStart = 10;
        WriteQueue("Again", Blank, Blank, 70, 80);
        WriteQueue("Orders", Blank, Blank, 50, 60);
        WriteQueue("Expiring", 1, 2, 90, 95);
        var again = File.ReadAllBytes(QueueFile("Again"));
        _hosts.Deployment.Started = _ =>
        {
            if (File.Exists(QueueFile("Again"))) return;
            WriteQueue("Again", 10, 11, 12, 80);
            WriteQueue("Orders", 20, 30, 50, 60);
            WriteQueue("Expiring", Blank, Blank, 90, 95);
        };

        await RepairAsync(Slave);

        Assert.StartsWith("the queues Again/0 of broker-a-s can't be repaired", Assert.Single(_outcome.Failures));
        Assert.Equal(again, File.ReadAllBytes(QueueFile("Again")));
        Assert.Equal(20, BinaryPrimitives.ReadInt64BigEndian(File.ReadAllBytes(QueueFile("Orders"))));
        Assert.Equal([Slave, Slave], _hosts.Deployment.Order);
    }

    private static string LogFile(int index) => $"commitlog/{index * FileBytes:D20}";

    private RecordedNode Node(string name) => _hosts.Deployment.Record.Find(name)!;

    private Task RepairAsync(string node) => new QueueRebuild(_hosts.Watch(), Node(node), _outcome).RunAsync();

    /// <summary>Begins another run, which would rebuild the master from its slave.</summary>
    private Task ResumeAsync()
    {
        var plan = new RecoveryPlan([Node(Master)], [new(Node(Master), Node(Slave), MayDiffer: false)], []);
        return QueueRebuildCheck.ResumeAsync(plan, _hosts.Watch(), _outcome);
    }

    private void EndLogAt(string node, int end) => _hosts.Nodes.Stores[node].Runtime["commitLogMaxOffset"] = $"{end}";

    private void Cut(string node)
    {
        for (var index = 1; index < Log.Length; index++) File.Delete($"{_hosts.StoreOf(node)}/{LogFile(index)}");
        EndLogAt(node, FileBytes / 2);
    }

    private IEnumerable<string> KeptLog(string node) => Directory.GetDirectories(_hosts.StoreOf(node), "*-kept")
        .SelectMany(Directory.GetFiles).Order(StringComparer.Ordinal).Select(File.ReadAllText);

    private string QueueFile(string topic) => $"{_hosts.StoreOf(Slave)}/consumequeue/{topic}/0/{0:D20}";

    private void WriteQueue(string topic, params int[] positions)
    {
        const int EntryBytes = 20;
        var content = new byte[10 * EntryBytes];
        foreach (var (index, position) in positions.Index())
        {
            var entry = content.AsSpan(index * EntryBytes);
            BinaryPrimitives.WriteInt64BigEndian(entry, Math.Max(0, position));
            BinaryPrimitives.WriteInt32BigEndian(entry[sizeof(long)..], position == Blank ? int.MaxValue : 1);
        }

        Directory.CreateDirectory(Path.GetDirectoryName(QueueFile(topic))!);
        File.WriteAllBytes(QueueFile(topic), content);
    }
}
