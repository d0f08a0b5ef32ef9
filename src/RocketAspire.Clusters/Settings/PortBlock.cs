using System.Globalization;
using System.Net;
using System.Net.Sockets;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting;
using RocketAspire.Platform;

namespace RocketAspire.Clusters.Settings;

/// <summary>
/// Ports that no other cluster of this machine takes, also while a node is stopped. The system ends a reservation with its process.
/// </summary>
/// <remarks>
/// An AppHost and <c>rocketmq up</c> reserve an offset to RocketMQ's usual ports, by the lock on a file. Clusters of tests reserve
/// <see cref="Size"/> consecutive ports, by listening on the last one, which needs no writable folder. The two kinds overlap, so an
/// offset also holds <see cref="PortClaims"/>. Each kind reserves before it looks for the other, so at least one of them gives way. When
/// dozens of clusters leave no such place, free ports are enough.
/// An offset that the user sets reserves nothing. All blocks lie below <see cref="End"/>.
/// </remarks>
internal sealed class PortBlock : IDisposable
{
    public const int Size = 50;

    /// <summary>No such block starts at a lower port, and each starts at a multiple of <see cref="Size"/>.</summary>
    public const int FirstConsecutivePort = 12_000;

    /// <summary>From this port on, Aspire picks the ports of services. Those that systems give to outgoing connections follow.</summary>
    public const int End = 30_000;

    /// <summary>The distance between two brokers' ports in such a block.</summary>
    public const int BrokerStep = 5;

    /// <summary>Wide enough for what a broker opens around its port.</summary>
    public const int Step = 40;

    // A broker's VIP port lies below its main port, and the port for its peers above.
    private const int PortsBelow = 2;
    private const int PortsAbove = 20;

    /// <summary>Brokers are 1000 apart: the 25th step would meet the next broker's first.</summary>
    private const int StepsBetweenBrokers = 24;

    /// <summary>Five brokers further on it starts again.</summary>
    private const int Stride = 5_000;

    private const int HighestPort = 18_890;

    /// <summary>An AppHost reserves before its plan is complete. Two DLedger groups and their leaders' addresses need this many.</summary>
    private const int ClaimedBrokers = 8;

    private const int FirstCompanionPort = 8080;

    // Processes that start together try different blocks first, and a process doesn't soon return to a block that it has released.
    private static int _next = Environment.ProcessId;

    private readonly List<IDisposable> _locks;

    private PortBlock(IDisposable held, int offset)
    {
        _locks = [held];
        Offset = offset;
    }

    /// <summary>The offset to the usual ports, or the first of consecutive ports.</summary>
    public int Offset { get; }

    // One folder for all users of the machine, even if their TMPDIR names others.
    private static string FolderPath => Path.Combine(SystemFiles.Current.SharedTemporaryFolder, "rocketaspire-ports");

    /// <summary>Takes the first block that no AppHost holds and whose ports are free.</summary>
    /// <exception cref="RocketMQSettingException">All are taken.</exception>
    public static PortBlock Reserve(Func<int, bool> isFree)
    {
        var folder = Folder();
        var offsets = Offsets(SystemPorts.Current.FirstEphemeralPort).ToList();
        return TryReserve(offsets, offset => TryLock(PathOf(folder, offset)), static block => block.ClaimBlocks(), isFree)
            ?? throw RocketMQSettingException.OfMachine($"--port-offset auto: all {offsets.Count} blocks of ports are taken");
    }

    /// <summary>Takes one of the blocks of consecutive ports that start at <paramref name="firstPort"/>; null when all are taken.</summary>
    public static PortBlock? TryReserve(int firstPort, int blocks, Func<int, bool> isFree) =>
        TryReserve(
            [.. Enumerable.Range(0, blocks).Select(i => firstPort + i * Size)],
            static port => TryListen(port + Size - 1),
            static block => !PortClaims.IsClaimed(FolderPath, block.Offset),
            isFree);

    /// <summary>Takes the usual ports, which are no block; null when another AppHost has them.</summary>
    public static PortBlock? TryUsual() => TryLock(UsualPath()) is { } held ? new PortBlock(held, 0) : null;

    public static bool IsUsualTaken()
    {
        using var held = TryLock(UsualPath());
        return held is null;
    }

    public void Dispose() => _locks.ForEach(static held => held.Dispose());

    /// <param name="keepApart">Returns whether no reservation of the other kind overlaps this one.</param>
    private static PortBlock? TryReserve(
        List<int> offsets, Func<int, IDisposable?> hold, Func<PortBlock, bool> keepApart, Func<int, bool> isFree)
    {
        var first = (Interlocked.Increment(ref _next) & int.MaxValue) % offsets.Count;
        for (var i = 0; i < 2 * offsets.Count; i++)
        {
            var offset = offsets[(first + i) % offsets.Count];
            var block = hold(offset) is { } held ? new PortBlock(held, offset) : null;
            if (block is null) continue;
            try
            {
                var isApart = keepApart(block);
                var isSecondRound = i >= offsets.Count;
                if ((isApart || isSecondRound) && isFree(offset)) return Interlocked.Exchange(ref block, null);
            }
            finally
            {
                block?.Dispose();
            }
        }

        return null;
    }

    /// <summary>Claims the blocks that this offset reaches into. Returns false when a cluster of a test has one of them.</summary>
    private bool ClaimBlocks()
    {
        var blocks = Enumerable.Range(0, ClaimedBrokers)
            .Select(static broker => LocalPlacement.FirstBrokerPort + broker * LocalPlacement.BrokerPortStep)
            .Concat([LocalPlacement.FirstNameServerPort, FirstCompanionPort])
            .SelectMany(port => (int[])[port + Offset - PortsBelow, port + Offset + PortsAbove])
            .Where(static port => port >= FirstConsecutivePort)
            .Select(static port => port - port % Size)
            .ToHashSet();
        var claims = blocks.Select(static block => PortClaims.TryClaim(FolderPath, block)).OfType<FileStream>().ToList();
        _locks.AddRange(claims);
        return claims.Count == blocks.Count && blocks.All(static block => PortCheck.IsFree(block + Size - 1));
    }

    private static Socket? TryListen(int port)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(SystemPorts.Current.CheckBind(new IPEndPoint(IPAddress.Loopback, port)));
            socket.Listen();
            return socket;
        }
        catch (SocketException)
        {
            socket.Dispose();
            return null;
        }
    }

    private static string UsualPath() => PathOf(Folder(), 0);

    private static string PathOf(string folder, int offset) =>
        Path.Combine(folder, string.Create(CultureInfo.InvariantCulture, $"offset-{offset}"));

    internal static IEnumerable<int> Offsets(int ephemeralStart)
    {
        var end = Math.Min(End, ephemeralStart);
        for (var row = 0; row == 0 || HighestPort + row * Stride + StepsBetweenBrokers * Step < end; row++)
            for (var step = 1; step <= StepsBetweenBrokers; step++) yield return row * Stride + step * Step;
    }

    internal static string Folder()
    {
        var folder = FolderPath;
        try
        {
            if (!Directory.Exists(folder))
            {
                Directory.CreateDirectory(folder);
                SystemFiles.Current.SetMode(folder, (UnixFileMode)0b111_111_111);
            }
            return folder;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw RocketMQSettingException.OfMachine($"--port-offset auto: the folder of its locks can't be made: {e.Message}");
        }
    }

    internal static FileStream? TryLock(string path, FileShare share = FileShare.None)
    {
        try
        {
            return new FileStream(path, FileMode.OpenOrCreate, FileAccess.Read, share);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
