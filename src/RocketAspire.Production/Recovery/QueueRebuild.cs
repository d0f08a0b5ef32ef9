using RocketAspire.Client.Admin;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Operations;
using RocketAspire.Operations.Reading;
using RocketAspire.Production.Failures;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Stores;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Production.Recovery;

/// <summary>Restarts a master or slave of Apache so that it builds its queues, index and timers from its whole log again.</summary>
/// <remarks>
/// A queue stays if it begins at 0 or has only expired messages, because the log tells neither that a topic was created again nor where
/// such a queue ends. A broker adds nothing to a queue before its last entry.
/// </remarks>
internal sealed class QueueRebuild(ClusterWatch watch, RecordedNode node, RecoveryOutcome outcome)
{
    /// <summary>A broker has taken its timers from the queue as it was then, even if that is whole now.</summary>
    private static readonly string[] Timers =
        ["config/timercheck", "config/timermetrics", "config/timermetrics.bak", "timerwheel", "timerlog"];

    /// <summary>A master has passed the delayed messages that its queues didn't list.</summary>
    private static readonly string[] DelayOffsets = ["config/delayOffset.json", "config/delayOffset.json.bak"];

    public async Task RunAsync()
    {
        await NodeStore.Of(watch.Deployment, node, isRunning: true, watch.Token).RunAsync("demand_place_beside_log");
        var late = await LateQueuesAsync();
        var end = await EndOfRecordsAsync();
        var repeatsDelays = node.Broker!.IsMaster && late.Exists(static queue => queue.Topic == TopicNames.Schedule);
        var queues = late.Select(static queue => $"consumequeue/{queue.Topic}/{queue.Id}");

        watch.Say($"stopping {node.Name}, which then builds its queues from its whole log");
        var store = NodeStore.Of(watch.Deployment, node, isRunning: false, watch.Token);
        await watch.StopAsync(store);
        try
        {
            var aside = await store.RunAsync(["drop_derived", $"{end}", .. Timers, .. repeatsDelays ? DelayOffsets : [], .. queues]);
            outcome.NoteQueues(node, aside[^1]);
            await store.RunAsync("release");
            await watch.StartAsync(node);
        }
        catch
        {
            outcome.Note($"{node.Name} may be stopped; start it, and run this command again, which checks that it has lost nothing");
            throw;
        }

        await new QueueRebuildCheck(watch, node, outcome).RunAsync();
        if (!node.Broker.IsMaster) return;
        await watch.UntilAsync(node.Name, async cluster =>
        {
            // The log also has the messages of deleted topics.
            await cluster.Admin.Topics.CleanUnusedAsync(cluster[node].Address, watch.Token);
            return null;
        });
    }

    /// <summary>A slave's log can end with half a record, which its start rightly drops.</summary>
    private async Task<long> EndOfRecordsAsync()
    {
        await using var cluster = await watch.LookAsync();
        var runtime = cluster[node].Runtime;
        var end = runtime.LogEnd ?? throw new ToolException(ToolExit.Unreachable, $"{node.Name} didn't tell where its log ends");
        var longestRecord = 2L * node.Broker!.Settings.Get(BrokerConf.MaxMessageSize);
        return Math.Max(runtime.DispatchedEnd ?? end, end - longestRecord);
    }

    private async Task<List<QueueRange>> LateQueuesAsync()
    {
        var state = await NodeStore.Of(watch.Deployment, node, isRunning: true, watch.Token).InspectAsync();
        await using var cluster = await watch.LookAsync();
        var address = cluster[node].Address;
        var reader = new BrokerReader(cluster.Context(watch.Token), address);
        var queries = new BrokerQueries(cluster.Connection, watch.Token);
        var folders = state.Queues.SelectMany(static topic => topic.Select(id => (Topic: topic.Key, Id: id)));
        var queues = await FewAtATime.SelectAsync(folders, one => reader.QueueAsync(one.Topic, one.Id), watch.Token);
        var verdicts = await FewAtATime.SelectAsync(queues, one => queries.BeginsLateAsync(address, one), watch.Token);
        return [.. queues.Where((_, index) => verdicts[index])];
    }
}
