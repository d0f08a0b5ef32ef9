using RocketAspire.Clusters.Doctor;
using RocketAspire.Operations.Health;
using RocketAspire.Protocol.Bodies;
using RocketAspire.TestSupport;

namespace RocketAspire.Clusters.Tests.Doctor;

/// <summary>How the doctor learns of clocks, memory and stores.</summary>
public sealed class FactCollectionTests : TemporaryFolderCase
{
    [Fact]
    public void A_brokers_time_is_its_start_and_how_long_it_runs()
    {
        var start = DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_250);
        var told = new Dictionary<string, string>
        {
            ["bootTimestamp"] = "1700000000250",
            ["runtime"] = "[ 1 days, 2 hours, 3 minutes, 4 seconds ]",
        };
        Assert.Equal(start + new TimeSpan(1, 2, 3, 4, 500), BrokerClock.Of(told));
        Assert.Null(BrokerClock.Of(new Dictionary<string, string> { ["bootTimestamp"] = "1700000000250" }));
        Assert.Null(BrokerClock.Of(new Dictionary<string, string> { ["bootTimestamp"] = "1700000000250", ["runtime"] = "long" }));
    }

    [Theory]
    [InlineData(0, 9, null)]
    [InlineData(-9, 0, null)]
    [InlineData(-1, 0.5, 0.0)]
    [InlineData(40, 49, -40.0)]
    [InlineData(-5, -4, 4.0)]
    public void A_slow_answer_is_no_offset_of_the_clock(double asked, double answered, double? ahead)
    {
        var told = new Dictionary<string, string> { ["bootTimestamp"] = "0", ["runtime"] = "[ 0 days, 1 hours, 0 minutes, 0 seconds ]" };
        var now = BrokerClock.Of(told)!.Value;
        Assert.Equal(ahead, ClockRule.LeastAhead(told, now.AddSeconds(asked), now.AddSeconds(answered))?.TotalSeconds);
    }

    [Fact]
    public void The_tightest_limit_of_a_control_group_and_of_those_above_counts()
    {
        Folder.Write("proc/meminfo", "MemTotal:       16384 kB\nMemFree: 1 kB\n");
        var memory = new MachineMemory(Folder.Path);
        Assert.Equal((16L << 20, null), (memory.Total(), memory.Limit()));
        Folder.Write("proc/self/cgroup", "0::/a/b\n");
        Folder.Write("sys/fs/cgroup/a/b/memory.max", "max\n");
        Assert.Null(memory.Limit());
        Folder.Write("sys/fs/cgroup/a/memory.max", "8388608\n");
        Assert.Equal(8L << 20, memory.Limit());
        Folder.Write("sys/fs/cgroup/a/b/memory.max", "4194304\n");
        Assert.Equal(4L << 20, memory.Limit());
    }

    [Fact]
    public void The_first_version_of_control_groups_writes_no_limit_as_a_huge_one()
    {
        Folder.Write("proc/meminfo", "MemTotal:       16384 kB\n");
        Folder.Write("proc/self/cgroup", "5:cpu,cpuacct:/x\n4:memory:/\n");
        Folder.Write("sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712\n");
        var memory = new MachineMemory(Folder.Path);
        Assert.Null(memory.Limit());
        Folder.Write("sys/fs/cgroup/memory/memory.limit_in_bytes", "1048576\n");
        Assert.Equal(1L << 20, memory.Limit());
    }

    [Fact]
    public void A_store_is_tried_by_writing_and_nothing_is_left_there()
    {
        var store = StoreProbe.Look(Folder.Path);
        Assert.Null(store.WriteProblem);
        Assert.InRange(store.FreeBytes, 1, store.TotalBytes);
        Assert.Empty(Directory.GetFiles(Folder.Path));
        Assert.Equal("there is no such folder", StoreProbe.Look(Folder["none"]).WriteProblem);
        var above = StoreProbe.LookWhereItWouldBe(Folder["none/at/all"]);
        Assert.Equal((Folder.Path, null), (above.Path, above.WriteProblem));
    }
}
