using RocketAspire.Clusters.Settings;

namespace RocketAspire.Clusters.Tests.Settings;

/// <summary>How much memory a node's JVM may take, as the user says it.</summary>
public sealed class HeapOptionsTests
{
    [Theory]
    [InlineData(false, false, 512)]
    [InlineData(true, false, 1024)]
    [InlineData(true, true, 512)]
    public void A_DLedger_node_gets_a_larger_heap_unless_the_user_has_chosen_one(bool isDLedger, bool isChosen, long megabytes) =>
        Assert.Equal(megabytes << 20, HeapOptions.MaxBytes(new ContainerSettings { IsHeapChosen = isChosen }.HeapOf(isDLedger)));

    [Theory]
    [InlineData("-Xms256m -Xmx512m", 512L << 20)]
    [InlineData("-Xmx1G", 1L << 30)]
    [InlineData("-Xmx1024k -Dx", 1L << 20)]
    [InlineData("-Xms1g", 0)]
    [InlineData("-Xmxg", 0)]
    public void The_most_that_a_heap_may_take_is_read_from_its_options(string heap, long bytes) =>
        Assert.Equal(bytes, HeapOptions.MaxBytes(heap));

    [Theory]
    [InlineData("-Xms256m", true)]
    [InlineData("-Xmx536870912", true)]
    [InlineData("-XX:+UseG1GC", true)]
    [InlineData("-Xmx=512m", false)]
    [InlineData("-Xmx0m", false)]
    [InlineData("-Xmxlots", false)]
    [InlineData("512m", false)]
    public void A_size_that_no_JVM_takes_is_told_from_one_that_it_does(string option, bool isSound) =>
        Assert.Equal(isSound, HeapOptions.IsSound(option));
}
