using System.Diagnostics;
using RocketAspire.Clusters.Settings;
using RocketAspire.Local;

namespace RocketAspire.TestSupport;

/// <summary>Ports of 127.0.0.1 for servers that a test starts a moment later.</summary>
/// <remarks>
/// They come from blocks that this process reserves until it ends, so a server that a test stops and starts again finds its port free. The
/// range lies between the two ranges of test servers.
/// </remarks>
public static class FreePorts
{
    private static readonly PortRange Usual = new(22_000, 80);

    // For a machine that runs many test processes at once.
    private static readonly PortRange Spare = PortRange.Default;

    private const int BlockSize = PortBlock.Size;
    private const int Step = PortBlock.BrokerStep;

    // What is left is for other processes: after these blocks the oldest ports come again. A process with many short tests takes more,
    // because a server that a test has stopped for a moment must not find its port taken.
    private const int UsualBlocks = 8;
    private const int MostBlocks = 24;
    private static readonly TimeSpan LongestStop = TimeSpan.FromSeconds(20);

    private static readonly Lock Gate = new();
    private static readonly List<PortBlock> Guards = [];
    private static readonly Queue<int> Unused = [];
    private static readonly Queue<(int Port, long At)> Given = [];

    /// <summary>A port that is free now, as are the two below and the one above it. It isn't given again soon.</summary>
    public static int Next()
    {
        lock (Gate)
        {
            for (var tries = 0; tries < MostBlocks * BlockSize / Step; tries++)
            {
                if (Unused.Count == 0 && WantsBlock()) OwnBlock();
                if (!Unused.TryDequeue(out var port))
                {
                    if (!Given.TryDequeue(out var oldest)) break;
                    port = oldest.Port;
                }

                Given.Enqueue((port, Stopwatch.GetTimestamp()));
                if (PortCheck.IsFree(port - 2) && PortCheck.IsFree(port) && PortCheck.IsFree(port + 1)) return port;
            }
        }

        throw new InvalidOperationException($"Test processes use all {Usual.Blocks + Spare.Blocks} blocks of ports.");
    }

    private static bool WantsBlock() =>
        Guards.Count < UsualBlocks || (Guards.Count < MostBlocks && Stopwatch.GetElapsedTime(Given.Peek().At) < LongestStop);

    private static void OwnBlock()
    {
        var block = PortBlock.TryReserve(Usual.First, Usual.Blocks, static _ => true)
            ?? PortBlock.TryReserve(Spare.First, Spare.Blocks, static _ => true);
        if (block is null) return;
        Guards.Add(block);
        for (var port = block.Offset + Step; port < block.Offset + BlockSize; port += Step) Unused.Enqueue(port);
    }
}
