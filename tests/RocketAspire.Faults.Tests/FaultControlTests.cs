using System.Net.Sockets;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Store.Devices;
using RocketAspire.TestSupport;

namespace RocketAspire.Faults.Tests;

public sealed class FaultControlTests : TemporaryFolderCase
{
    private readonly FaultSeams _seams = new(new FileSystemDevice(), TimeProvider.System);

    private string SocketPath => Folder[FaultControl.SocketName];

    [Fact]
    public async Task Each_line_is_answered_by_one_however_it_is_cut_into_packets()
    {
        Assert.SkipWhen(Wine.IsInUse, Wine.NoUnixSockets);
        await using var control = Start();
        using var reader = await ConnectAsync();
        await reader.BaseStream.WriteAsync("{\"disk\":{\"full\":tr"u8.ToArray(), Ct);
        await reader.BaseStream.WriteAsync("ue}}\n\n{\"clock\":{\"offsetMs\":5}}\nnonsense\n"u8.ToArray(), Ct);
        Assert.StartsWith("""{"ok":true,"pid":""", await LineAsync(reader), StringComparison.Ordinal);
        Assert.Contains("\"offsetMs\":5", await LineAsync(reader), StringComparison.Ordinal);
        Assert.StartsWith("""{"ok":false,""", await LineAsync(reader), StringComparison.Ordinal);
        Assert.True(_seams.Disk.IsFull);
    }

    [Fact]
    public async Task Only_its_user_may_open_it_and_it_goes_with_the_node()
    {
        Assert.SkipWhen(Wine.IsInUse, Wine.NoUnixSockets);
        await using (Start())
        {
            if (!OperatingSystem.IsWindows())
                Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(SocketPath));
        }

        Assert.False(File.Exists(SocketPath));
    }

    [Fact]
    public async Task A_socket_that_a_killed_node_left_is_replaced()
    {
        Assert.SkipWhen(Wine.IsInUse, Wine.NoUnixSockets);
        using (var dead = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified))
        {
            // Closing deletes the name it was bound to.
            dead.Bind(new UnixDomainSocketEndPoint(Folder["other"]));
            File.Move(Folder["other"], SocketPath);
        }

        Assert.True(File.Exists(SocketPath));
        await using var control = Start();
        using var reader = await ConnectAsync();
        await reader.BaseStream.WriteAsync("{\"status\":true}\n"u8.ToArray(), Ct);
        Assert.NotNull(await LineAsync(reader));
    }

    [Fact]
    public void A_path_too_long_for_a_socket_is_told_with_the_way_out()
    {
        var path = Folder[new string('x', 120)];
        var bytes = Encoding.UTF8.GetByteCount(path);
        var e = Assert.Throws<IOException>(() => FaultControl.Start(path, _seams, NullLogger.Instance));
        Assert.Equal(
            $"--fault-control: the socket's path {path} has {bytes} bytes, more than the system takes; name a shorter one: "
                + $"--fault-control=PATH",
            e.Message
        );
    }

    [Fact]
    public async Task A_line_without_an_end_is_cut_off()
    {
        Assert.SkipWhen(Wine.IsInUse, Wine.NoUnixSockets);
        await using var control = Start();
        using var reader = await ConnectAsync();
        await reader.BaseStream.WriteAsync(new byte[64 * 1024], Ct);
        Assert.Null(await LineAsync(reader));
    }

    private static Task<string?> LineAsync(StreamReader reader) => reader.ReadLineAsync(Ct).AsTask().WaitAsync(Eventually.Limit, Ct);

    private FaultControl Start() => FaultControl.Start(SocketPath, _seams, NullLogger.Instance);

    private async Task<StreamReader> ConnectAsync()
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await socket.ConnectAsync(new UnixDomainSocketEndPoint(SocketPath), Ct);
        return new StreamReader(new NetworkStream(socket, ownsSocket: true), Encoding.UTF8);
    }
}
