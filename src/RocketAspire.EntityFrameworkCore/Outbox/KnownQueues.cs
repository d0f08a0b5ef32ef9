using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Microsoft.EntityFrameworkCore;
using RocketAspire.Client.Routing;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Outbox;

/// <summary>
/// Records the broker groups of each topic with sharding keys. A producer that starts while a group is down doesn't see that group, and
/// would move keys to other queues, where their messages overtake earlier ones.
/// </summary>
/// <remarks>
/// A group is a row of the lease table, so that no application needs a migration. Its connection is <c>~HASH GROUP</c>, with a hash of
/// connection and topic. Its owner is the number of queues, and its version the time at which the route last had the group.
/// </remarks>
internal sealed class KnownQueues(OutboxTarget target)
{
    private static readonly TimeSpan Renewal = TimeSpan.FromSeconds(30);

    private readonly HashSet<string> _restored = new(StringComparer.Ordinal);
    private readonly Dictionary<string, (string Groups, long At)> _recorded = new(StringComparer.Ordinal);

    /// <summary>Tells the producer the recorded groups, before this process sends the first key of a topic.</summary>
    public async Task RestoreAsync(IEnumerable<PendingMessage> rows, CancellationToken token)
    {
        if (target.Client is not { } producer) return;
        foreach (var topic in TopicsOf(rows).Where(topic => !_restored.Contains(topic)))
        {
            var prefix = PrefixOf(topic);
            var stored = await target.Contexts.RunAsync(db => db.Rows<OutboxLeaseRow>().Where(row => row.Connection.StartsWith(prefix))
                .Select(static row => new { row.Connection, row.Owner, row.Version }).ToListAsync(token)).ConfigureAwait(false);
            var groups = stored.ConvertAll(row => new KeyedGroup(
                row.Connection[prefix.Length..], int.Parse(row.Owner ?? "0", CultureInfo.InvariantCulture),
                DateTimeOffset.FromUnixTimeMilliseconds(row.Version) + Renewal));
            producer.ExpectGroups(topic, groups.FindAll(static group => group.Queues > 0));
            _restored.Add(topic);
        }
    }

    /// <summary>Records the groups of the topics to which keys were sent, if they have changed or the record is old.</summary>
    public async Task RecordAsync(IEnumerable<PendingMessage> sent, CancellationToken token)
    {
        if (target.Client is not { } producer) return;
        foreach (var topic in TopicsOf(sent))
        {
            var (groups, hasOthers) = producer.GroupsOf(topic);
            // The keys of a single group have no other queues to move to.
            if (groups.Count < 2 && !hasOthers) continue;
            var text = string.Join(' ', groups.Select(static group => $"{group.Name}:{group.Queues}"));
            if (_recorded.GetValueOrDefault(topic) is var (last, at) && last == text && target.Time.GetElapsedTime(at) < Renewal) continue;
            foreach (var group in groups)
                await target.Contexts.RunAsync(db => WriteAsync(db, PrefixOf(topic) + group.Name, group, token)).ConfigureAwait(false);
            _recorded[topic] = (text, target.Time.GetTimestamp());
        }
    }

    private static async Task WriteAsync(DbContext db, string name, KeyedGroup group, CancellationToken token)
    {
        var limit = ModelCheck.LimitOf(db, typeof(OutboxLeaseRow), nameof(OutboxLeaseRow.Connection));
        if (name.Length > Math.Min(limit, RocketMQModelBuilderExtensions.MaxConnectionLength)) return;
        var (queues, seenAtMs) = (group.Queues.ToString(CultureInfo.InvariantCulture), group.SeenAt.ToUnixTimeMilliseconds());
        var stored = db.Rows<OutboxLeaseRow>().Where(row => row.Connection == name);
        if (!await stored.AnyAsync(token).ConfigureAwait(false))
        {
            await RowInsert.RunAsync(db, [new OutboxLeaseRow { Connection = name, Owner = queues, Version = seenAtMs }], token)
                .ConfigureAwait(false);
            return;
        }

        await stored.ExecuteUpdateAsync(
            set => set.SetProperty(static row => row.Owner, queues).SetProperty(static row => row.Version, seenAtMs), token)
            .ConfigureAwait(false);
    }

    private List<string> TopicsOf(IEnumerable<PendingMessage> rows) =>
        target.UsesTables ? [.. rows.Where(static row => OutboxCodec.HasKey(row.KeyHash)).Select(static row => row.Topic).Distinct()] : [];

    private string PrefixOf(string topic) =>
        $"~{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{target.Connection} {topic}")).AsSpan(0, 8))} ";
}
