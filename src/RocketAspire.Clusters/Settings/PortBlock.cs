using System.Globalization;
using System.Net;
using System.Net.Sockets;
using RocketAspire.Hosting;
using RocketAspire.Platform;

namespace RocketAspire.Clusters.Settings;

/// <summary>
/// Ports that no other cluster of this machine takes, also while a node is stopped. The system ends a reservation with its process.
/// </summary>
/// <remarks>
/// An AppHost and <c>rocketmq up</c> reserve an offset to RocketMQ's usual ports, by the lock on a file. Clusters of tests reserve
/// <see cref="Size"/> consecutive ports, by listening on the last one, which needs no writable folder.
/// </remarks>
internal sealed class PortBlock : IDisposable
{
    /// <summary>The number of ports in a block of consecutive ones.</summary>
    public const int Size = 50;

    /// <summary>The distance between two brokers' ports in such a block.</summary>
    public const int BrokerStep = 5;

    /// <summary>Wide enough for what a broker opens around its port (2 below to 20 above).</summary>
    public const int Step = 40;

    /// <summary>Brokers are 1000 apart: the 25th step would meet the next broker's first.</summary>
    private const int StepsBetweenBrokers = 24;

    /// <summary>Five brokers further on it starts again.</summary>
    private const int Stride = 5_000;

    private const int HighestPort = 18_890;

    // Processes that start together try different blocks first, and a process doesn't soon return to a block that it has released.
    private static int _next = Environment.ProcessId;

    private readonly IDisposable _lock;

    private PortBlock(IDisposable held, int offset)
    {
        _lock = held;
        Offset = offset;
    }

    /// <summary>The offset to the usual ports, or the first of consecutive ports.</summary>
    public int Offset { get; }

    /// <summary>Takes the first block that no AppHost holds and whose ports are free.</summary>
    /// <param name="isFree">Whether all ports are free at that offset.</param>
    /// <exception cref="RocketMQSettingException">All are taken.</exception>
    public static PortBlock Reserve(Func<int, bool> isFree)
    {
        var folder = Folder();
        var offsets = Offsets(SystemPorts.Current.FirstEphemeralPort).ToList();
        return TryReserve(offsets, offset => TryLock(PathOf(folder, offset)), isFree) ?? throw new RocketMQSettingException(
            $"--port-offset auto: all {offsets.Count} blocks of ports below the ephemeral range are taken",
            RocketMQSettingException.Machine);
    }

    /// <summary>Takes one of the blocks of consecutive ports that start at <paramref name="firstPort"/>; null when all are taken.</summary>
    public static PortBlock? TryReserve(int firstPort, int blocks, Func<int, bool> isFree) =>
        TryReserve([.. Enumerable.Range(0, blocks).Select(i => firstPort + i * Size)], static port => TryListen(port + Size - 1), isFree);

    /// <summary>Takes the usual ports, which are no block; null when another AppHost has them.</summary>
    public static PortBlock? TryUsual() => TryLock(UsualPath()) is { } held ? new PortBlock(held, 0) : null;

    /// <summary>Whether another AppHost has the usual ports.</summary>
    public static bool IsUsualTaken()
    {
        using var held = TryLock(UsualPath());
        return held is null;
    }

    public void Dispose() => _lock.Dispose();

    private static PortBlock? TryReserve(List<int> offsets, Func<int, IDisposable?> hold, Func<int, bool> isFree)
    {
        var first = (Interlocked.Increment(ref _next) & int.MaxValue) % offsets.Count;
        for (var i = 0; i < offsets.Count; i++)
        {
            var offset = offsets[(first + i) % offsets.Count];
            var held = hold(offset);
            try
            {
                if (held is not null && isFree(offset)) return new PortBlock(Interlocked.Exchange(ref held, null), offset);
            }
            finally
            {
                held?.Dispose();
            }
        }

        return null;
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
        for (var row = 0; row == 0 || HighestPort + row * Stride + StepsBetweenBrokers * Step < ephemeralStart; row++)
            for (var step = 1; step <= StepsBetweenBrokers; step++) yield return row * Stride + step * Step;
    }

    // One folder for all users of the machine, even if their TMPDIR names others.
    internal static string Folder()
    {
        var folder = Path.Combine(SystemFiles.Current.SharedTemporaryFolder, "rocketaspire-ports");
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
            throw new RocketMQSettingException(
                $"--port-offset auto: the folder of its locks can't be made: {e.Message}",
                RocketMQSettingException.Machine
            );
        }
    }

    internal static FileStream? TryLock(string path)
    {
        try
        {
            return new FileStream(path, FileMode.OpenOrCreate, FileAccess.Read, FileShare.None);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
