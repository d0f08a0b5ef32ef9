using System.Security.Cryptography;
using System.Text;
using RocketAspire.Client;
using RocketAspire.Client.Messages;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Operations;

/// <summary>
/// Tells whether a dead letter was resent, by the tool, the console or the dashboard. Brokers can't mark a message, so the copy has the
/// mark, and the brokers' index finds the copy by the letter's id. A copy is younger than its letter, and so outlasts it.
/// </summary>
/// <remarks>
/// Tool, console and dashboard need one answer without a topic or a store of their own, also after a kill. Without the index or the
/// permission to search it, only the offset of the tools' group counts: a later call then repeats the letters that were resent one by one,
/// and all that follow one that was left out. Two commands that run at the same time can both send a letter. The brokers' clocks must
/// differ by less than an hour.
/// </remarks>
/// <param name="letters">How many letters the caller asks for, the oldest first.</param>
internal sealed class ResentCopies(OperationContext call, long letters = 1)
{
    /// <summary>The clocks of two brokers may differ by this time.</summary>
    private const long SkewMs = 60_000;

    /// <summary>The reading of retry topics begins so long before a letter, because a missed copy would be sent again.</summary>
    private const long LookBackMs = 3_600_000;

    /// <summary>A batch from the disk of Apache's broker has eight messages, so reading more for each letter saves no request.</summary>
    private const int MostReadPerLetter = 8;

    /// <summary>Limits the memory for the ids of one topic and master.</summary>
    private const int MostRead = 200_000;

    private readonly Dictionary<string, List<string>> _masters = [];
    private readonly Dictionary<(string Master, string Topic), RecentRetries> _retries = [];
    private readonly HashSet<string> _askedForIndex = [];
    private volatile bool _isBlind;
    private Task<bool>? _hasLoneMaster;

    /// <summary>Sends that use these routes avoid the brokers that a search couldn't reach.</summary>
    public RecentRoutes Routes { get; } = new(call);

    /// <summary>Tells the letter from later ones with the same id. Up to version 0.5.0, a copy had this value as its id.</summary>
    public static string MarkOf(StoredMessage letter)
    {
        var place = $"{letter.Record.Topic} {letter.Id} {letter.Record.PhysicalOffset} {letter.Record.StoreTimestamp}";
        var hash = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(place)));
        return $"{hash[..20]}00000000{hash[20..24]}";
    }

    /// <summary>The record's id, and its mark if it has one.</summary>
    public static string[] NamesOf(MessageRecord record)
    {
        var message = new StoredMessage(record);
        return message.Received.Property(SystemProperties.ResentLetter) is { } mark ? [message.Id, mark] : [message.Id];
    }

    /// <summary>Searches for the copies of all these letters at once, and returns the letters that have one.</summary>
    public async Task<List<StoredMessage>> WithCopiesAsync(List<StoredMessage> some)
    {
        // Then the searches begin one after the other, and only read the masters.
        foreach (var letter in some)
        {
            await MastersAsync(letter.OriginalTopic).ConfigureAwait(false);
            if (letter.DeadLetterGroup is { } group) await MastersAsync(TopicNames.Retry(group)).ConfigureAwait(false);
        }

        var found = await Task.WhenAll(some.Select(HasAsync)).ConfigureAwait(false);
        return [.. some.Where((_, index) => found[index])];
    }

    /// <summary>Whether the letter's group has received it again. False also when the brokers don't tell.</summary>
    public async Task<bool> HasAsync(StoredMessage letter)
    {
        if (letter.DeadLetterGroup is not { } group) return false;
        var (topic, mark) = (letter.OriginalTopic, MarkOf(letter));
        var (retry, diedMs) = (TopicNames.Retry(group), letter.Record.StoreTimestamp);
        var masters = await MastersAsync(topic).ConfigureAwait(false);
        var retryMasters = await MastersAsync(retry).ConfigureAwait(false);
        string[] ids = [letter.Id, mark];
        List<Task<bool>> searches =
        [
            // The index also finds a copy in a queue that its topic has lost since.
            .. masters.Select(master => SearchAsync(master, topic, ids, null, IsCopy)),
            .. retryMasters.Select(master => SearchAsync(master, retry, ids, (mark, diedMs - LookBackMs), IsCopy)),
        ];
        // A popping group gets the original again, with its own id, as it did for the retries before the letter.
        foreach (var popRetry in ((bool[])[false, true]).Select(v2 => PopTopics.StoredRetry(topic, group, v2)).Distinct())
            searches.AddRange(masters.Select(master => SearchAsync(master, popRetry, [letter.Id], (letter.Id, diedMs), IsRevival)));
        return (await Task.WhenAll(searches).ConfigureAwait(false)).Contains(true);

        bool IsCopy(MessageRecord copy) => NamesOf(copy).Contains(mark);

        bool IsRevival(MessageRecord copy) => copy.Body.Span.SequenceEqual(letter.Record.Body.Span)
            && copy.StoreTimestamp > diedMs + (copy.StoreHost.Equals(letter.Record.StoreHost) ? 0 : SkewMs);
    }

    /// <summary>Whether the searches so far may have missed a copy, because one failed or a broker keeps no index.</summary>
    public async Task<bool> IsBlindAsync()
    {
        foreach (var master in _masters.Values.SelectMany(static all => all).Except(_askedForIndex).TakeWhile(_ => !_isBlind).ToList())
        {
            _askedForIndex.Add(master);
            if (await SettingAsync(master, "messageIndexEnable").ConfigureAwait(false) == "false") _isBlind = true;
        }

        return _isBlind;
    }

    /// <summary>Whether a synchronous master lacks its slave. The index also finds a copy that such a master didn't acknowledge.</summary>
    public Task<bool> MayBeUnconfirmedAsync() => _hasLoneMaster ??= HasLoneMasterAsync();

    private async Task<bool> HasLoneMasterAsync()
    {
        var view = await call.ViewAsync().ConfigureAwait(false);
        foreach (var master in view.Masters.Where(master => view.Nodes.Count(node => node.BrokerName == master.BrokerName) == 1))
        {
            if (await SettingAsync(master.Address, "brokerRole").ConfigureAwait(false) == "SYNC_MASTER") return true;
        }

        return false;
    }

    /// <summary>Null when the broker doesn't tell.</summary>
    private async Task<string?> SettingAsync(string master, string name)
    {
        var asking = call.Admin.Brokers.GetConfigAsync(master, call.Token);
        await ((Task)asking).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return asking.IsCompletedSuccessfully ? (await asking.ConfigureAwait(false)).GetValueOrDefault(name) : null;
    }

    private async Task<List<string>> MastersAsync(string topic)
    {
        if (_masters.TryGetValue(topic, out var masters)) return masters;
        var route = await call.Admin.GetRouteAsync(topic, call.Token).ConfigureAwait(false);
        // A slave has the copies too, and stands in while its group has no master.
        return _masters[topic] = [.. route?.BrokerDatas.SelectMany(static one => one.BrokerAddrs.Values.Take(1)) ?? []];
    }

    /// <param name="recent">The copy's id or mark, and the time after which a retry topic has it. Null: only the index is asked.</param>
    private async Task<bool> SearchAsync(
        string master, string topic, string[] ids, (string Name, long AfterMs)? recent, Predicate<MessageRecord> matches)
    {
        try
        {
            if (!Routes.IsAway(master))
            {
                var isAbsent = letters > 1 && recent is var (name, ms)
                    && !await RetriesOf(master, topic, ms).MayHaveAsync(name, ms).ConfigureAwait(false);
                if (isAbsent) return false;
                var found = await Task.WhenAll(ids.Select(id => call.Admin.Messages.FindAtAsync(master, topic, id, call.Token)))
                    .ConfigureAwait(false);
                return Array.Exists(found, records => records.Exists(matches));
            }
        }
        catch (RemotingConnectException)
        {
            Routes.NoteAway(master);
            call.Note($"broker {master} can't be reached, so a dead letter whose copy is there counts as not resent");
        }
        catch (RocketMQResponseException)
        {
            // The account may not search.
        }

        // A second copy is better than none.
        _isBlind = true;
        return false;
    }

    private RecentRetries RetriesOf(string master, string topic, long sinceMs)
    {
        if (_retries.TryGetValue((master, topic), out var known)) return known;
        var most = Math.Min(letters * MostReadPerLetter, MostRead);
        return _retries[(master, topic)] = new(call, master, topic, DateTimeOffset.FromUnixTimeMilliseconds(sinceMs), most);
    }
}
