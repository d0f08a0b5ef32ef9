using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting;

namespace RocketAspire.Publishing.Tests.Renewal;

/// <summary>Random sequences of changes. Each publish is refused and changes no file, or keeps every node with its data.</summary>
public sealed class SeededChangesTests : FolderCase
{
    [Theory]
    [MemberData(nameof(Kinds))]
    public void No_sequence_separates_a_node_from_its_data(string kind) => Assert.True(Run(kind, seed: 1, steps: 12) > 0);

    private static BrokerGroup AnyGroup(Random random, string name) => random.Next(4) switch
    {
        0 => new DLedgerGroup(name, random.Next(4) == 0 ? 5 : 3),
        1 => new ControllerGroup(name, 3),
        2 => new MasterSlaveGroup(name, random.Next(3), Replication.Async),
        _ => new MasterSlaveGroup(name, random.Next(1, 3), Replication.Sync),
    };

    private static (ClusterPlan Plan, string[] Switches) Change(Random random, ClusterPlan plan, PlanPublisher publisher)
    {
        var (group, name) = (plan.Groups[random.Next(plan.Groups.Length)], $"broker-{(char)('a' + random.Next(5))}");
        switch (random.Next(11))
        {
            case 0 or 1: return (plan with { Groups = plan.Groups.Insert(random.Next(plan.Groups.Length), AnyGroup(random, name)) }, []);
            case 2: return (plan with { Groups = plan.Groups.Remove(group) }, random.Next(3) == 0 ? [] : ["drained=" + group.Name]);
            case 3: return (plan with { Groups = plan.Groups.Replace(group, AnyGroup(random, group.Name)) }, []);
            case 4: return (plan with { NameServers = random.Next(1, 6) }, []);
            case 5: return (plan with { Settings = [new(null, "fileReservedTime", $"{random.Next(24, 200)}")] }, []);
            case 6: return (plan with { Settings = [new(group.Name, "storePathCommitLog", "/home/rocketmq/store/log")] }, []);
            case 7: return (plan, [$"image-tag=5.3.{random.Next(4)}", $"claim-size={random.Next(10, 99)}Gi"]);
            case 8: return (plan, publisher.Record.Project == "rocketmq" ? [] : [$"port-offset={random.Next(3) * 10}"]);
            case 9: return (plan, [$"node-hosts={NodeNames.Of(group).Last()}=10.0.0.{random.Next(1, 4)}"]);
            default:
                publisher.Hosts = string.Join(',', Enumerable.Range(1, 6).Select(static n => $"10.0.0.{n}").OrderBy(_ => random.Next())
                    .Take(random.Next(5, 7)));
                return (plan, []);
        }
    }

    /// <returns>The number of accepted changes.</returns>
    internal int Run(string kind, int seed, int steps)
    {
        var (random, folder, plan, accepted) = (new Random(seed), Folder[$"{kind}{seed}"], PlanPublisher.Usual, 0);
        var publisher = new PlanPublisher(folder, kind) { Hosts = "10.0.0.1,10.0.0.2,10.0.0.3" };
        publisher.Publish(plan, seed % 2 == 0 ? [PlanPublisher.AsWithoutRecord] : []);
        if (seed % 2 == 0) publisher.ForgetRecord();
        var known = publisher.Places();
        for (var step = 0; step < steps; step++)
        {
            var (files, hosts, before, where) = (Published.Files(folder), publisher.Hosts, publisher.Record, $"seed {seed}, step {step}");
            var (next, switches) = Change(random, plan, publisher);
            try
            {
                // A new group with controllers needs a named release.
                string[] release = next.Groups.OfType<ControllerGroup>().Any() ? [$"image-tag={before.Release ?? new(5, 5, 0)}"] : [];
                publisher.Publish(next, [.. seed % 2 == 0 ? [PlanPublisher.AsWithoutRecord] : (string[])[], .. release, .. switches]);
            }
            catch (RocketMQSettingException)
            {
                Assert.True(files.SequenceEqual(Published.Files(folder)), $"{where}: a refused publish has changed a file");
                publisher.Hosts = hosts;
                continue;
            }

            var (places, after) = (publisher.Places(), publisher.Record);
            foreach (var (node, place) in places)
            {
                // A removed slave or name server has no data that the cluster needs, and may come back on another host.
                var isFree = before.Find(node) is { IsRetired: true, Role: "SLAVE" or "NAMESRV" };
                Assert.True(isFree || known.GetValueOrDefault(node, place) == place, $"{where}: {node} has moved to {place}");
                known[node] = place;
            }

            var removed = before.Active.Select(static node => node.Group).Except(after.Active.Select(static node => node.Group));
            Assert.True(removed.All(group => switches.Contains("drained=" + group)), $"{where}: a group has gone");
            Assert.True(after.Image == before.Image
                || switches.Any(static one => one.StartsWith("image-tag", StringComparison.Ordinal)), where);
            var stores = after.Nodes.Where(static node => !node.IsNameServer)
                .Select(static node => (node.Host, node.Broker!.StoreDirectory));
            Assert.True(stores.Distinct().Count() == stores.Count(), $"{where}: two nodes share a store");
            Assert.True(publisher.Publish(next).Contains("nothing changes", StringComparison.Ordinal),
                $"{where}: a second publish differs");
            (plan, accepted) = (next, accepted + 1);
        }

        return accepted;
    }
}
