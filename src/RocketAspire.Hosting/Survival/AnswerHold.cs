using System.Text.Json.Nodes;
using RocketAspire.Hosting.Faults;
using RocketAspire.Hosting.Nodes;

namespace RocketAspire.Hosting.Survival;

/// <summary>
/// Lets the brokers store a send without answering it. The embedded engine has a fault for that. On the others, a synchronous master waits
/// some seconds for its frozen slave.
/// </summary>
internal sealed class AnswerHold(SurvivalScope scope, TestedBrokers brokers)
{
    private readonly List<NodeFaults> _holding = [];
    private readonly List<RocketMQNodeHandle> _frozen = [];

    public bool IsPossible => HasFault || scope.Cluster.Groups.All(WaitsForSlave);

    public bool HasFault => brokers.Nodes.All(static node => node.Resource.Faults is not null);

    public async Task HoldAsync(string topic)
    {
        if (HasFault)
        {
            _holding.AddRange(brokers.Nodes.Select(static node => node.Resource.Faults!));
            await TellAsync(new() { ["answers"] = new JsonObject { ["holdTopic"] = topic } }).ConfigureAwait(false);
            return;
        }

        _frozen.AddRange(brokers.Nodes.Where(static node => !node.Resource.Broker!.IsMaster));
        await Task.WhenAll(_frozen.Select(slave => slave.PauseAsync(scope.Stopping))).ConfigureAwait(false);
    }

    /// <summary>The brokers' ids of the messages whose answers they hold. It needs <see cref="HasFault"/>.</summary>
    public async Task<HashSet<string>> ReadUnansweredAsync()
    {
        var states = await TellAsync(new() { ["status"] = true }).ConfigureAwait(false);
        var lists = states.Select(static state => (string?)JsonNode.Parse(state)!["unanswered"] ?? "");
        return [.. lists.SelectMany(static list => list.Split(',', StringSplitOptions.RemoveEmptyEntries))];
    }

    /// <summary>Does nothing without a hold.</summary>
    public async Task ReleaseAsync()
    {
        await TellAsync(new() { ["answers"] = new JsonObject() }).ConfigureAwait(false);
        _holding.Clear();
        var paused = _frozen.Where(static slave => slave.State.IsPaused);
        await Task.WhenAll(paused.Select(slave => slave.ResumeAsync(scope.Stopping))).ConfigureAwait(false);
        _frozen.Clear();
    }

    private bool WaitsForSlave(string name) => new GroupNodes(scope.Cluster.Resource, name) is { Elects: false, NeededToAcknowledge: > 1 };

    private Task<string[]> TellAsync(JsonObject command) =>
        Task.WhenAll(_holding.Select(broker => broker.SendAsync(command.ToJsonString(), scope.Stopping)));
}
