using System.Net;
using System.Net.Sockets;

namespace RocketAspire.Production.Programs;

/// <summary>A port on loopback that joins each connection to the input and output of a new run of a program.</summary>
internal sealed class ProgramTunnel : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _end = new();
    private readonly OuterProgram _program;

    public ProgramTunnel(OuterProgram program)
    {
        _program = program;
        _listener.Start();
        _ = AcceptAsync(_end.Token);
    }

    public string Address => _listener.LocalEndpoint.ToString()!;

    public void Dispose()
    {
        _end.Cancel();
        _listener.Dispose();
        _end.Dispose();
    }

    private static async Task CopyAsync(Stream from, Stream to, CancellationToken token)
    {
        var buffer = new byte[4096];
        try
        {
            while (await from.ReadAsync(buffer, token) is > 0 and var count)
            {
                await to.WriteAsync(buffer.AsMemory(0, count), token);
                await to.FlushAsync(token);
            }
        }
        catch (Exception e) when (e is IOException or OperationCanceledException or ObjectDisposedException)
        {
            // One side has ended, and the caller of the request sees a closed connection.
        }
    }

    private async Task AcceptAsync(CancellationToken token)
    {
        try
        {
            while (true) _ = JoinAsync(await _listener.AcceptTcpClientAsync(token), token);
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException or ObjectDisposedException)
        {
            // The tunnel is closed.
        }
    }

    private async Task JoinAsync(TcpClient client, CancellationToken token)
    {
        using (client)
        using (var process = _program.Start(keepsInput: true))
        using (token.Register(() => process.Kill(entireProcessTree: true)))
        {
            var stream = client.GetStream();
            var sending = CopyAsync(stream, process.StandardInput.BaseStream, token);
            var receiving = CopyAsync(process.StandardOutput.BaseStream, stream, token);
            await Task.WhenAny(sending, receiving);
            process.Kill(entireProcessTree: true);
        }
    }
}
