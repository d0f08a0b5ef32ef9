using System.Collections.Concurrent;
using System.Runtime.ExceptionServices;
using RocketAspire.Client.Common;

namespace RocketAspire.Client.Consuming;

/// <summary>
/// Lets a client send a few probes at a time to each node. A probe downloads a whole message, and after a broken connection all queues
/// probe together, which would keep pulls and heartbeats waiting behind their answers.
/// </summary>
internal sealed class ProbeLimit
{
    private const int MaxProbes = 4;

    private readonly ConcurrentDictionary<string, Node> _nodes = new(StringComparer.Ordinal);

    /// <summary>A probe that waits while another one gets no answer fails with it, instead of waiting for its own timeout.</summary>
    public async ValueTask<PullResult> RunAsync(string address, Func<ValueTask<PullResult>> probe, CancellationToken cancellationToken)
    {
        var node = _nodes.GetOrAdd(address, static _ => new());
        var earlier = node.Failure;
        await node.Places.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            if (node.Failure is { } failure && failure != earlier) failure.Throw();
            return await probe().ConfigureAwait(false);
        }
        catch (Exception e) when (Failures.IsTransport(e) && e != node.Failure?.SourceException)
        {
            node.Failure = ExceptionDispatchInfo.Capture(e);
            throw;
        }
        finally
        {
            node.Places.Release();
        }
    }

    private sealed class Node
    {
        public volatile ExceptionDispatchInfo? Failure;

        public SemaphoreSlim Places { get; } = new(MaxProbes);
    }
}
