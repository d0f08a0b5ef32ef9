using RocketAspire.Client;
using RocketAspire.Clusters.Doctor.Replication;

namespace RocketAspire.Production.Restarting;

/// <summary>
/// The followers that may take an elected leader's role. Consumers would skip the messages that one lacks, and one that lacks accounts
/// would refuse their clients.
/// </summary>
/// <remarks>Where a restart can't choose the successor, the leader keeps running until each follower has both.</remarks>
internal sealed record Successors(IReadOnlyList<ReplicaNode> Eligible)
{
    /// <summary>What another follower lacks; null when an election may choose any.</summary>
    public string? WhyNotAll { get; private init; }

    /// <summary>How that follower gets it.</summary>
    public string? Advice { get; private init; }

    /// <summary>The reason for another look; null when each node has answered.</summary>
    public string? WhyUnknown { get; private init; }

    public static async Task<Successors> OfAsync(ReplicaGroup group, RocketMQConnection connection, CancellationToken token)
    {
        if (!group.Leader.Node.HasElectedMaster) return new(group.Copies);
        var withAccounts = await WithAccountsAsync(group, connection, token);
        if (withAccounts.WhyUnknown is not null) return withAccounts;
        var partial = await PartialCopies.OfAsync([group], connection, token);
        if (partial.WhyUnknown is not null) return new([]) { WhyUnknown = partial.WhyUnknown };
        if (group.Copies.Select(partial.Of).FirstOrDefault(static gap => gap is not null) is not { } first) return withAccounts;
        return new([.. withAccounts.Eligible.Where(copy => partial.Of(copy) is null)])
        {
            WhyNotAll = first.Message,
            Advice = first.NextStep,
        };
    }

    /// <summary>Refuses the stop of a leader that can't choose its successor.</summary>
    /// <exception cref="KeptLeaderException">A follower lacks messages or accounts.</exception>
    public void DemandAll(string leader)
    {
        if (WhyNotAll is not null) throw new KeptLeaderException(leader, $"{WhyNotAll}, and that node could lead next; {Advice}");
    }

    private static async Task<Successors> WithAccountsAsync(ReplicaGroup group, RocketMQConnection connection, CancellationToken token)
    {
        if (group.Leader.AwaitsAccounts) return new(group.Copies);
        if (await NodeAccounts.OfAsync(group, connection, token) is not [var leader, .. var followers]) return new(group.Copies);
        var compared = followers.Where(static one => !one.RefusesAccount).Prepend(leader);
        if (compared.FirstOrDefault(static one => one.Failure is not null) is { } silent)
            return new([]) { WhyUnknown = $"{silent.Node.Name} doesn't tell its accounts: {silent.Failure!.Message}" };

        return new([.. followers.Where(one => WhyNot(one, leader) is null).Select(static one => one.Node)])
        {
            WhyNotAll = followers.Select(one => WhyNot(one, leader)).OfType<string>().FirstOrDefault(),
            Advice = Array.Find(followers, one => WhyNot(one, leader) is not null)?.Node.Advice.OfAccounts,
        };
    }

    private static string? WhyNot(NodeAccounts follower, NodeAccounts leader)
    {
        if (follower.RefusesAccount) return $"{follower.Node.Name} refuses this command's account";
        return follower.Lacks(leader) is [_, ..] lacking ? AccountCheck.Describe(follower.Node.Name, lacking) : null;
    }
}
