using RocketAspire.Testing;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Simulation.Groups;

/// <summary>Takes one master away, and brings it back with what the kind of outage leaves it.</summary>
internal sealed class Outage(GroupCluster cluster, string broker, OutageKind kind)
{
    private static readonly TimeSpan Lag = TimeSpan.FromSeconds(1);

    private readonly RocketMQTestBroker _master = cluster.Find(broker)!;
    private readonly RocketMQTestBroker? _slave = cluster.Find($"{broker}-s");
    private string _store = "";
    private string _offsetsFile = "";

    /// <summary>The ends of the master's queues shortly before it went away, by queue id.</summary>
    public long[] EndsBefore { get; private set; } = [];

    private bool LosesDisk => kind is OutageKind.PromoteSlave or OutageKind.EmptyDisk;

    public async Task BeginAsync()
    {
        (_store, _offsetsFile) = await cluster.FilesOfAsync(_master);
        if (_slave is not null) await WaitForSlaveAsync(_slave);
        if (LosesDisk)
        {
            // The slave's log stands still, while its offsets follow the master's.
            _slave!.Disk.IsFull = true;
            await TestClock.DelayAsync(Lag);
        }

        EndsBefore = await cluster.EndsAsync(_master);
        await (kind switch
        {
            OutageKind.Stop => _master.StopAsync(),
            OutageKind.CutPower => _master.CutPowerAsync(),
            _ => _master.KillAsync(),
        });
        _slave?.Disk.Heal();
    }

    /// <summary>Prepares the master's disk, and returns the group's offsets that the master will start with, by queue id.</summary>
    public async Task<Dictionary<int, long>> PrepareAsync()
    {
        if (LosesDisk) DeleteData();
        if (kind == OutageKind.EmptyDisk) return await cluster.OffsetsAsync(_slave!);
        if (kind == OutageKind.PromoteSlave) await TakeStoreAsync(_slave!);
        // A running master would also show what members have stored since its start.
        var copy = Array.Find([_offsetsFile, $"{_offsetsFile}.bak"], File.Exists);
        return copy is null ? [] : GroupCluster.OffsetsIn(await File.ReadAllBytesAsync(copy));
    }

    /// <summary>Returns the ends of the queues with which the master has opened, by queue id.</summary>
    public async Task<long[]> EndAsync()
    {
        await Task.WhenAll(_master.StartAsync(), _slave?.StartAsync() ?? Task.CompletedTask);
        await Patiently.WaitAsync($"{broker} takes messages", () => _master.IsMaster);
        return await cluster.EndsAsync(_master);
    }

    /// <summary>A store also holds the node's settings, which stay with the node.</summary>
    private static IEnumerable<FileSystemInfo> DataIn(string store) =>
        new DirectoryInfo(store).GetFileSystemInfos().Where(static entry => entry.Extension is not (".conf" or ".properties"));

    /// <summary>After an earlier outage the slave may still be empty, and the loss of both copies is another subject.</summary>
    private async Task WaitForSlaveAsync(RocketMQTestBroker slave)
    {
        var ends = await cluster.EndsAsync(_master);
        await Patiently.WaitAsync($"{slave.Name} has its master's log", HasLogAsync);

        async Task<bool> HasLogAsync()
        {
            var copied = await cluster.EndsAsync(slave);
            return copied.Zip(ends).All(static pair => pair.First >= pair.Second);
        }
    }

    private void DeleteData()
    {
        foreach (var entry in DataIn(_store))
        {
            if (entry is DirectoryInfo folder) folder.Delete(recursive: true);
            else entry.Delete();
        }
    }

    private async Task TakeStoreAsync(RocketMQTestBroker slave)
    {
        var (source, _) = await cluster.FilesOfAsync(slave);
        await slave.StopAsync();
        foreach (var entry in DataIn(source)) Directory.Move(entry.FullName, Path.Combine(_store, entry.Name));
    }
}
