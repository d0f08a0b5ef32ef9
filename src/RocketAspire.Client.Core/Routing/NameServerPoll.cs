using System.Collections.Concurrent;
using System.Runtime.ExceptionServices;
using RocketAspire.Client.Common;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client.Routing;

internal sealed record NameServerAnswer<T>(string Address, T? Value, Exception? Failure);

/// <summary>
/// Asks several name servers at the same time, because one that has just started, or that some brokers can't reach, knows only a part of
/// the cluster. A silent one costs one timeout: it still gets each request, but callers don't wait for it until it has answered again.
/// </summary>
/// <remarks>A group that only the silent one knows is missing meanwhile, so the caller gets a note.</remarks>
internal sealed class NameServerPoll(RocketMQConnection connection)
{
    /// <summary>How long a caller that already has an answer waits for the other name servers when it can't afford a timeout.</summary>
    private static readonly TimeSpan ShortWait = TimeSpan.FromMilliseconds(500);

    /// <summary>A name server that was last silent before this time may be back, so it gets the short wait.</summary>
    private static readonly TimeSpan Memory = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<string, long> _silentAt = new(StringComparer.Ordinal);

    private TimeProvider Time => connection.Options.Time;

    /// <summary>Returns an entry for each name server, of which at least one has an answer.</summary>
    /// <param name="read">Receives a response and the name server's address.</param>
    /// <param name="waitsBriefly">After the first answer, the other name servers get only the short wait.</param>
    /// <exception cref="RocketMQResponseException">No name server has answered, and one has refused.</exception>
    /// <exception cref="RocketMQNameServersUnavailableException">No name server has answered.</exception>
    public async Task<IReadOnlyList<NameServerAnswer<T>>> AskAllAsync<T>(
        Func<RemotingCommand> createRequest, Func<RemotingCommand, string, T> read, bool waitsBriefly, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var asked = connection.NameServers.Select(address => Ask(address, createRequest(), read)).ToList();
        for (var open = asked.ConvertAll(static one => one.Answer); open.Count > 0;)
        {
            var next = await Task.WhenAny(open).WaitAsync(cancellationToken).ConfigureAwait(false);
            if ((await next.ConfigureAwait(false)).Failure is null)
                return await CollectAsync(asked, waitsBriefly, cancellationToken).ConfigureAwait(false);
            open.Remove(next);
        }

        var failed = await Task.WhenAll(asked.Select(static one => one.Answer)).ConfigureAwait(false);
        if (Array.Find(failed, static one => one.Failure is RocketMQResponseException { Remark: not RocketMQConnection.NoNameServer })
            is { Failure: { } refusal })
        {
            ExceptionDispatchInfo.Throw(refusal);
        }

        throw await connection.ExplainAsync(failed.Select(static one => (one.Address, one.Failure!)), cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>Asks the other name servers after one has answered, and gives them the short wait.</summary>
    public Task<NameServerAnswer<T>[]> AskOthersAsync<T>(
        string answered, Func<RemotingCommand> createRequest, Func<RemotingCommand, string, T> read) => CollectAsync(
        connection.NameServers.Where(address => address != answered).Select(address => Ask(address, createRequest(), read)),
        waitsBriefly: true,
        CancellationToken.None);

    private Task<NameServerAnswer<T>[]> CollectAsync<T>(
        IEnumerable<(string Address, Task<NameServerAnswer<T>> Answer)> asked, bool waitsBriefly, CancellationToken cancellationToken) =>
        Task.WhenAll(asked.Select(async one =>
        {
            var wasSilent = _silentAt.TryGetValue(one.Address, out var at);
            var limit = wasSilent && Time.GetElapsedTime(at) < Memory ? TimeSpan.Zero
                : wasSilent || waitsBriefly ? ShortWait
                : Timeout.InfiniteTimeSpan;
            try
            {
                return await one.Answer.WaitAsync(limit, Time, cancellationToken).ConfigureAwait(false);
            }
            catch (TimeoutException)
            {
                return new(one.Address, default, new TimeoutException($"{one.Address} doesn't answer"));
            }
        }));

    /// <summary>The request outlives its caller, because its end tells whether the name server is still silent.</summary>
    private (string Address, Task<NameServerAnswer<T>> Answer) Ask<T>(
        string address, RemotingCommand request, Func<RemotingCommand, string, T> read)
    {
        return (address, Failures.Observed(AskAsync()));

        async Task<NameServerAnswer<T>> AskAsync()
        {
            var start = Time.GetTimestamp();
            try
            {
                var answer = await connection.AskNameServerAsync(address, request, CancellationToken.None).ConfigureAwait(false);
                _silentAt.TryRemove(address, out _);
                return new(address, read(answer, address), null);
            }
            catch (Exception e) when (Failures.IsCluster(e))
            {
                // A connection that is refused at once costs nothing, so the next call notices the name server's return.
                var wasSlow = e is RemotingTimeoutException || (Failures.IsTransport(e) && Time.GetElapsedTime(start) > ShortWait);
                if (wasSlow) _silentAt[address] = Time.GetTimestamp();
                else _silentAt.TryRemove(address, out _);
                return new(address, default, e);
            }
        }
    }
}
