using System.Globalization;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using RocketAspire.Remoting;

namespace RocketAspire.Hosting.Faults;

/// <summary>The direction of traffic, seen from the node that gets the fault.</summary>
public enum FaultDirection
{
    /// <summary>Traffic that the node receives or sends.</summary>
    Both,

    /// <summary>Traffic that the node receives.</summary>
    In,

    /// <summary>Traffic that the node sends.</summary>
    Out,
}

/// <summary>
/// Injects network, disk, clock and delivery faults into one running broker of the embedded engine. All faults end when the broker's
/// process exits.
/// </summary>
/// <remarks>Commands reach the broker through a Unix socket that only the current user can open.</remarks>
public sealed class NodeFaults
{
    /// <summary>A value for the <c>peer</c> parameters that means all other brokers of the group.</summary>
    public const string AllPeers = "*";

    /// <summary>A value for the <c>peer</c> parameters that means the name servers.</summary>
    public const string NameServers = "namesrv";

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(5);

    private readonly string _node;
    private readonly Func<bool> _isPaused;

    internal NodeFaults(string node, string socketPath, Func<bool> isPaused)
    {
        _node = node;
        _isPaused = isPaused;
        SocketPath = socketPath;
    }

    internal string SocketPath { get; }

    /// <summary>The peer names of the brokers in this broker's group.</summary>
    internal IReadOnlyList<string> Peers { get; set; } = [];

    /// <summary>
    /// Partitions the broker from a peer. Data in transit is held until <see cref="HealAsync"/>. Clients still reach the broker.
    /// </summary>
    /// <param name="peer">
    /// A broker's <see cref="IRocketMQNode.PeerName"/>, <see cref="NameServers"/>, or the default, <see cref="AllPeers"/>.
    /// </param>
    /// <param name="direction">The traffic to block, seen from this broker. The default is both directions.</param>
    /// <exception cref="ArgumentException">The broker's group has no such peer.</exception>
    /// <exception cref="InvalidOperationException">The broker is stopped or paused.</exception>
    public Task IsolateAsync(
        string peer = AllPeers,
        FaultDirection direction = FaultDirection.Both,
        CancellationToken cancellationToken = default
    ) =>
        SendAsync(Command("isolate", ("peer", Known(peer)), ("direction", NameOf(direction))), cancellationToken);

    /// <summary>Delays the traffic that the broker sends to a peer.</summary>
    /// <param name="by">The delay, up to 10 minutes. Zero ends the fault.</param>
    /// <param name="peer">
    /// A broker's <see cref="IRocketMQNode.PeerName"/>, <see cref="NameServers"/>, or the default, <see cref="AllPeers"/>.
    /// </param>
    /// <exception cref="ArgumentException">The broker's group has no such peer.</exception>
    /// <exception cref="InvalidOperationException">The value is out of range, or the broker is stopped or paused.</exception>
    public Task DelayAsync(TimeSpan by, string peer = AllPeers, CancellationToken cancellationToken = default) =>
        SendAsync(Command("delay", ("peer", Known(peer)), ("ms", (int)by.TotalMilliseconds)), cancellationToken);

    /// <summary>Drops a percentage of the broker's network writes to a peer.</summary>
    /// <param name="percent">0 to 100. Zero ends the fault.</param>
    /// <param name="peer">
    /// A broker's <see cref="IRocketMQNode.PeerName"/>, <see cref="NameServers"/>, or the default, <see cref="AllPeers"/>.
    /// </param>
    /// <exception cref="ArgumentException">The broker's group has no such peer.</exception>
    /// <exception cref="InvalidOperationException">The value is out of range, or the broker is stopped or paused.</exception>
    public Task DropAsync(double percent, string peer = AllPeers, CancellationToken cancellationToken = default) =>
        SendAsync(Command("drop", ("peer", Known(peer)), ("percent", percent)), cancellationToken);

    /// <summary>Sends a percentage of the broker's network writes to a peer twice.</summary>
    /// <param name="percent">0 to 100. Zero ends the fault.</param>
    /// <param name="peer">
    /// A broker's <see cref="IRocketMQNode.PeerName"/>, <see cref="NameServers"/>, or the default, <see cref="AllPeers"/>.
    /// </param>
    /// <exception cref="ArgumentException">The broker's group has no such peer.</exception>
    /// <exception cref="InvalidOperationException">The value is out of range, or the broker is stopped or paused.</exception>
    public Task DuplicateAsync(double percent, string peer = AllPeers, CancellationToken cancellationToken = default) =>
        SendAsync(Command("duplicate", ("peer", Known(peer)), ("percent", percent)), cancellationToken);

    /// <summary>Ends all network faults, and delivers the data that was held.</summary>
    /// <exception cref="InvalidOperationException">The broker is stopped or paused.</exception>
    public Task HealAsync(CancellationToken cancellationToken = default) => SendAsync("""{"heal":true}""", cancellationToken);

    /// <summary>Makes each flush to disk take longer.</summary>
    /// <param name="flush">The added time, up to 10 minutes. Zero ends the fault.</param>
    /// <exception cref="InvalidOperationException">The value is out of range, or the broker is stopped or paused.</exception>
    public Task SlowDiskAsync(TimeSpan flush, CancellationToken cancellationToken = default) =>
        SendAsync(Command("disk", ("slowMs", (int)flush.TotalMilliseconds)), cancellationToken);

    /// <summary>Simulates a full disk.</summary>
    /// <param name="isFull">False ends the fault.</param>
    /// <exception cref="InvalidOperationException">The broker is stopped or paused.</exception>
    public Task FullDiskAsync(bool isFull = true, CancellationToken cancellationToken = default) =>
        SendAsync(Command("disk", ("full", isFull)), cancellationToken);

    /// <summary>Makes each flush to disk fail. After one failed flush, the broker stores nothing until it restarts.</summary>
    /// <param name="fails">False ends the fault.</param>
    /// <exception cref="InvalidOperationException">The broker is stopped or paused.</exception>
    public Task FailFlushAsync(bool fails = true, CancellationToken cancellationToken = default) =>
        SendAsync(Command("disk", ("failFlush", fails)), cancellationToken);

    /// <summary>Ends all disk faults. A broker that has had a failed flush still needs a restart.</summary>
    /// <exception cref="InvalidOperationException">The broker is stopped or paused.</exception>
    public Task HealDiskAsync(CancellationToken cancellationToken = default) =>
        SendAsync(Command("disk", ("slowMs", 0), ("full", false), ("failFlush", false)), cancellationToken);

    /// <summary>Sets the broker's clock ahead of or behind the machine's clock.</summary>
    /// <param name="offset">The difference from the machine's clock, up to 10 years either way. Zero ends the fault.</param>
    /// <exception cref="InvalidOperationException">The value is out of range, or the broker is stopped or paused.</exception>
    public Task ShiftClockAsync(TimeSpan offset, CancellationToken cancellationToken = default) =>
        SendAsync(Command("clock", ("offsetMs", (long)offset.TotalMilliseconds)), cancellationToken);

    /// <summary>Delivers a percentage of the messages to consumers again, as happens after a lost offset commit.</summary>
    /// <param name="percent">0 to 100. Zero ends the fault.</param>
    /// <exception cref="InvalidOperationException">The value is out of range, or the broker is stopped or paused.</exception>
    public Task DuplicateMessagesAsync(double percent, CancellationToken cancellationToken = default) =>
        SendAsync(Command("messages", ("duplicatePercent", percent)), cancellationToken);

    /// <summary>Delivers a percentage of the messages after later ones, except within an ordered queue.</summary>
    /// <param name="percent">0 to 100. Zero ends the fault.</param>
    /// <exception cref="InvalidOperationException">The value is out of range, or the broker is stopped or paused.</exception>
    public Task ReorderMessagesAsync(double percent, CancellationToken cancellationToken = default) =>
        SendAsync(Command("messages", ("reorderPercent", percent)), cancellationToken);

    /// <summary>Sends a raw fault command to the broker. The other methods of this class cover the usual faults.</summary>
    /// <param name="command">A JSON object, such as <c>{"status":true}</c>.</param>
    /// <returns>The broker's JSON response, which lists the active faults.</returns>
    /// <exception cref="InvalidOperationException">
    /// The broker rejects the command, isn't running, is paused, or doesn't answer within 5 seconds.
    /// </exception>
    public async Task<string> SendAsync(string command, CancellationToken cancellationToken = default)
    {
        // The socket would keep the command, and the broker would carry it out after this call has failed.
        if (_isPaused())
            throw new InvalidOperationException($"{_node}: fault control can't answer, so nothing was sent; is the process paused?");
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Limit);
        try
        {
            using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(SocketPath), limit.Token).ConfigureAwait(false);
            using var stream = new NetworkStream(socket);
            await stream.WriteAsync(Encoding.UTF8.GetBytes(command.ReplaceLineEndings(" ") + "\n"), limit.Token).ConfigureAwait(false);
            using var reader = new StreamReader(stream, Encoding.UTF8);
            var answer = await reader.ReadLineAsync(limit.Token).ConfigureAwait(false)
                ?? throw new IOException("the connection was closed");
            return ErrorOf(answer) is { } error ? throw new InvalidOperationException($"{_node}: {error}") : answer;
        }
        catch (Exception e) when (e is SocketException or IOException)
        {
            throw new InvalidOperationException($"{_node}: fault control can't be reached at {SocketPath}: {e.Message}", e);
        }
        catch (OperationCanceledException e) when (!cancellationToken.IsCancellationRequested)
        {
            throw new InvalidOperationException(
                $"{_node}: fault control did not answer within {Limit.TotalSeconds:0} s; is the process paused?",
                e
            );
        }
    }

    /// <summary>The broker accepts a fault for any name, so a test with a wrong name would pass without a fault.</summary>
    private string Known(string peer) => peer is AllPeers or NameServers or PeerNetwork.Unknown || Peers.Contains(peer)
        ? peer
        : throw new ArgumentException(
            $"{_node} has no peer '{peer}'; allowed: {string.Join(", ", [.. Peers, NameServers, AllPeers])}", nameof(peer));

    private static string NameOf(FaultDirection direction) => direction switch
    {
        FaultDirection.In => "in",
        FaultDirection.Out => "out",
        _ => "both",
    };

    private static string? ErrorOf(string answer)
    {
        using var document = JsonDocument.Parse(answer);
        return document.RootElement.TryGetProperty("error", out var error) ? error.GetString() : null;
    }

    private static string Command(string name, params ReadOnlySpan<(string Name, object Value)> fields)
    {
        var text = new StringBuilder();
        text.Append(CultureInfo.InvariantCulture, $"{{\"{name}\":{{");
        foreach (var (field, value) in fields)
        {
            if (text[^1] != '{') text.Append(',');
            text.Append(
                CultureInfo.InvariantCulture,
                $"\"{field}\":{(value switch { string s => $"\"{JsonEncodedText.Encode(s)}\"", bool b => b ? "true" : "false", var number => number })}"
            );
        }

        return text.Append("}}").ToString();
    }
}
