using System.Security.Cryptography;
using System.Text;
using RocketAspire.Client;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Operations;

/// <summary>
/// Tells whether a dead letter was resent, by the tool, the console or the dashboard. Brokers can't mark a message, so the copy is the
/// mark: its id follows from the letter, and the brokers' index finds it. A copy is younger than its letter, and so outlasts it.
/// </summary>
internal sealed class ResentCopies(OperationContext call)
{
    /// <summary>The clocks of two brokers may differ by this time.</summary>
    private const long SkewMs = 60_000;

    private readonly Dictionary<string, List<string>> _masters = [];
    private volatile bool _hasFailed;

    /// <summary>The id of the letter's first copy. The zeros stand for the time, from which Java's tools begin their search.</summary>
    public static string IdOf(StoredMessage letter)
    {
        var place = $"{letter.Record.Topic} {letter.Id} {letter.Record.PhysicalOffset} {letter.Record.StoreTimestamp}";
        var hash = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(place)));
        return $"{hash[..20]}00000000{hash[20..24]}";
    }

    /// <summary>Whether the letter's group has received it again. False also when the brokers don't tell.</summary>
    public async Task<bool> HasAsync(StoredMessage letter)
    {
        if (letter.DeadLetterGroup is not { } group) return false;
        var (topic, id) = (letter.OriginalTopic, IdOf(letter));
        List<Task<bool>> searches =
        [
            .. await SearchAsync(topic, topic, id, static _ => true).ConfigureAwait(false),
            .. await SearchAsync(TopicNames.Retry(group), TopicNames.Retry(group), id, static _ => true).ConfigureAwait(false),
        ];
        // A popping group gets the original again, with its own id, as it did for the retries before the letter.
        foreach (var retry in ((bool[])[false, true]).Select(v2 => PopTopics.StoredRetry(topic, group, v2)))
        {
            searches.AddRange(await SearchAsync(topic, retry, letter.Id, copy => copy.Body.Span.SequenceEqual(letter.Record.Body.Span)
                && copy.StoreTimestamp > letter.Record.StoreTimestamp + (copy.StoreHost.Equals(letter.Record.StoreHost) ? 0 : SkewMs))
                .ConfigureAwait(false));
        }

        return (await Task.WhenAll(searches).ConfigureAwait(false)).Contains(true);
    }

    /// <summary>Whether the searches so far may have missed a copy, because one failed or a broker keeps no index.</summary>
    public async Task<bool> IsBlindAsync()
    {
        foreach (var master in _masters.Values.SelectMany(static all => all).Distinct().TakeWhile(_ => !_hasFailed))
        {
            var asking = call.Admin.Brokers.GetConfigAsync(master, call.Token);
            await ((Task)asking).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (asking.IsCompletedSuccessfully && (await asking.ConfigureAwait(false)).GetValueOrDefault("messageIndexEnable") == "false")
                return true;
        }

        return _hasFailed;
    }

    /// <param name="routed">The topic whose brokers are asked.</param>
    private async Task<IEnumerable<Task<bool>>> SearchAsync(string routed, string topic, string id, Predicate<MessageRecord> matches)
    {
        if (!_masters.TryGetValue(routed, out var masters))
        {
            var route = await call.Admin.GetRouteAsync(routed, call.Token).ConfigureAwait(false);
            _masters[routed] = masters = [.. route?.BrokerDatas.Select(static one => one.MasterAddress).OfType<string>() ?? []];
        }

        return masters.Select(async master =>
        {
            try
            {
                return (await call.Admin.Messages.FindAtAsync(master, topic, id, call.Token).ConfigureAwait(false)).Exists(matches);
            }
            catch (Exception e) when (e is RocketMQResponseException or Remoting.RemotingConnectException)
            {
                // The account may not search, or the broker is away. A second copy is better than none.
                _hasFailed = true;
                return false;
            }
        });
    }
}
