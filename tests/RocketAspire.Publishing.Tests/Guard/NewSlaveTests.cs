using System.Buffers.Binary;

namespace RocketAspire.Publishing.Tests.Guard;

public sealed class NewSlaveTests : IDisposable
{
    private const int FileBytes = StandInReplica.FileBytes;
    private const int RecordBytes = 2500;

    private readonly GuardedContainer _slave = new();
    private readonly StandInReplica _master = new();

    public void Dispose()
    {
        _slave.Dispose();
        _master.Dispose();
    }

    [Theory]
    [InlineData(0, 3, true)]
    [InlineData(5000, 2, false)]
    public async Task A_new_slave_starts_with_the_oldest_record_of_its_master(long expiredFiles, int fullFiles, bool hasIpv6)
    {
        FillMaster(expiredFiles, fullFiles, hasIpv6);

        StartSlave();
        await _slave.LaunchesAsync();

        var file = Assert.Single(Directory.GetFiles(_slave["store/commitlog"]));
        Assert.Equal($"{_master.Start:D20}", Path.GetFileName(file));
        byte[] expected = [.. _master.Log[..RecordBytes], .. new byte[FileBytes - RecordBytes]];
        Assert.Equal(expected, File.ReadAllBytes(file));
        Assert.True(File.Exists(_slave["store/abort"]));
        // A later report would acknowledge messages that producers still wait for.
        Assert.InRange(_master.Reports.Max(), 0, _master.Start + Math.Max(0, fullFiles - 1) * FileBytes + RecordBytes - 1);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_new_slave_starts_empty_beside_a_stopped_or_empty_master(bool listens)
    {
        if (listens) _master.Listen();

        StartSlave();
        await _slave.LaunchesAsync();

        Assert.False(Directory.Exists(_slave["store"]));
    }

    [Fact]
    public async Task A_slave_with_a_log_asks_nothing()
    {
        FillMaster(0, 1, hasIpv6: false);
        _slave.Write(GuardedContainer.FirstLogFile);

        StartSlave();
        await _slave.LaunchesAsync();

        Assert.Empty(_master.Reports);
    }

    [Fact]
    public async Task A_record_that_breaks_off_becomes_no_log_and_is_copied_again()
    {
        FillMaster(0, 0, hasIpv6: false);
        var whole = _master.Log;
        _master.Log = whole[..1500];
        StartSlave();
        await _slave.HoldsAsync("tries again to copy the oldest record");
        Assert.False(File.Exists(_slave[GuardedContainer.FirstLogFile]));

        _master.Log = whole;
        await _slave.LaunchesAsync();

        Assert.Equal([_slave[GuardedContainer.FirstLogFile]], Directory.GetFiles(_slave["store/commitlog"]));
    }

    private void StartSlave() => _slave.Start($"#guard.master=127.0.0.1:{_master.Port}", $"mappedFileSizeCommitLog={FileBytes}");

    private void FillMaster(long expiredFiles, int fullFiles, bool hasIpv6)
    {
        byte[] log = [.. Enumerable.Range(0, fullFiles * FileBytes + 2 * RecordBytes).Select(static index => (byte)index)];
        (_master.Start, _master.Log) = (expiredFiles * FileBytes, log);
        BinaryPrimitives.WriteInt32BigEndian(log, RecordBytes);
        BinaryPrimitives.WriteInt64BigEndian(log.AsSpan(28), _master.Start);
        BinaryPrimitives.WriteInt32BigEndian(log.AsSpan(36), hasIpv6 ? 0x30 : 0);
        BinaryPrimitives.WriteInt32BigEndian(log.AsSpan(hasIpv6 ? 108 : 84), RecordBytes - 200);
        _master.Listen();
    }
}
