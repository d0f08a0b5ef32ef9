using RocketAspire.Clusters.Engines;
using RocketAspire.Clusters.Settings;

namespace RocketAspire.Production.Publishing.Containers;

/// <summary>The options of a JVM, and the memory that its container needs for them.</summary>
internal sealed record NodeMemory(string Options, long LimitMegabytes)
{
    public const string Direct = "-XX:MaxDirectMemorySize=";
    public const string BrokerHeap = "-Xms1g -Xmx2g";

    /// <summary>Network buffers, on top of the heap. The distribution's limit is 15 GB.</summary>
    private const long UsualDirect = 256L << 20;

    /// <summary>Each thread of a broker that writes keeps 4 MB. One that gets none drops its write, such as the retry of a pop.</summary>
    private const string DirectOfBroker = "1g";

    /// <summary>An estimate of what a broker with a few processors uses: a hundred such threads, and network buffers.</summary>
    private const long UsedByBroker = 512L << 20;

    /// <summary>Classes, compiled code and threads.</summary>
    private const long Fixed = 256L << 20;

    /// <summary>Newer images take their sizes from the first; older ones read only the second, which comes last.</summary>
    public (string, object?)[] Variables => [("HEAP_OPTS", Options), ("JAVA_OPT_EXT", Options)];

    public static NodeMemory OfBroker(ContainerSettings settings) => OfBroker(settings.IsHeapChosen ? settings.Heap : BrokerHeap);

    public static NodeMemory OfBroker(string heap) => OfBroker(heap, DirectOfBroker);

    public static NodeMemory OfProxy(ContainerSettings settings) => Of(settings.IsHeapChosen ? settings.Heap : "-Xms256m -Xmx1g");

    /// <summary>For a name server or the dashboard.</summary>
    public static NodeMemory OfOther(ContainerSettings settings) => Of(settings.IsHeapChosen ? settings.Heap : RocketMQImages.DefaultHeap);

    public static string OfBrokerOnHost(ContainerSettings settings) =>
        settings.IsHeapChosen ? OfBroker(settings.Heap, direct: "4g").Options : "-Xms4g -Xmx4g -XX:MaxDirectMemorySize=4g";

    public static string OfNameServerOnHost(ContainerSettings settings) =>
        settings.IsHeapChosen ? Of(settings.Heap).Options : "-Xms1g -Xmx1g -Xmn512m";

    public static NodeMemory Of(string heap)
    {
        var options = heap;
        // The scripts' young generation is larger than a small heap.
        if (HeapOptions.BytesOf(heap, "-Xmn") is null) options += " -Xmn" + HeapOptions.Size(HeapOptions.BytesOf(heap, "-Xms")!.Value / 2);
        if (HeapOptions.BytesOf(heap, Direct) is null) options += $" {Direct}{HeapOptions.Size(UsualDirect)}";
        // The collector's tables and the page cache get a quarter of the heap.
        return new(options, (HeapOptions.MaxBytes(heap) / 4 * 5 + HeapOptions.BytesOf(options, Direct)!.Value + Fixed) >> 20);
    }

    private static NodeMemory OfBroker(string heap, string direct)
    {
        var usual = Of(heap);
        if (HeapOptions.BytesOf(heap, Direct) is not null) return usual;
        // From a heap of 2 GB on, half of the page cache's share covers the further buffers.
        var needed = (HeapOptions.MaxBytes(heap) / 8 * 9 + UsedByBroker + Fixed) >> 20;
        return new(Of($"{heap} {Direct}{direct}").Options, Math.Max(usual.LimitMegabytes, needed));
    }
}
