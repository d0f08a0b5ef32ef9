using System.Net;
using System.Net.Sockets;
using RocketAspire.Production.Programs;

namespace RocketAspire.Production.Targets.Compose;

/// <summary>Finds out whether the ports that a container engine publishes are ports of this machine.</summary>
/// <param name="compose">The user's command for Compose.</param>
/// <param name="ports">Those of the cluster's nodes.</param>
internal sealed class EngineLocation(OuterProgram compose, IReadOnlyList<int> ports)
{
    private Task<bool>? _mayBeRemote;
    private bool _isLocal;

    /// <summary>A runner in a container has the engine's socket but not its ports, so only an open port proves a local engine.</summary>
    public async Task<bool> IsLocalAsync(CancellationToken token)
    {
        if (_isLocal) return true;
        // Another cluster may have the same ports on this machine.
        _mayBeRemote ??= MayBeRemoteAsync();
        if (await _mayBeRemote.WaitAsync(token)) return false;
        var open = await Task.WhenAll(ports.Select(port => IsOpenAsync(new(IPAddress.Loopback, port), token)));
        _isLocal |= open.Contains(true);
        return _isLocal;
    }

    private static async Task<bool> IsOpenAsync(IPEndPoint endpoint, CancellationToken token)
    {
        using var client = new TcpClient(endpoint.AddressFamily);
        try
        {
            await client.ConnectAsync(endpoint, token);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private async Task<bool> MayBeRemoteAsync()
    {
        string?[] variables = [Environment.GetEnvironmentVariable("DOCKER_HOST"), Environment.GetEnvironmentVariable("CONTAINER_HOST")];
        var named = string.Join(' ', [.. compose.Words, .. variables]);
        if (Names(named, "ssh://", "tcp://")) return true;
        if (Names(named, "unix://", "npipe://")) return false;

        // docker compose and docker-compose both use the engine of docker.
        var words = compose.Words.TakeWhile(static (word, index) => index == 0 || word != "compose")
            .Select(static word => word is "docker-compose" or "podman-compose" ? word.Split('-')[0] : word);
        var engine = compose with { Words = [.. words] };
        var answer = await engine.AskAsync(engine.Words.Contains("podman")
            ? ["info", "--format", "remote={{.Host.ServiceIsRemote}}"]
            : ["context", "inspect", "--format", "{{.Endpoints.docker.Host}}"]);
        return !Names(answer.Output, "unix://", "npipe://", "remote=false");

        static bool Names(string text, params string[] signs) => signs.Any(sign => text.Contains(sign, StringComparison.Ordinal));
    }
}
