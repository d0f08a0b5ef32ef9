using System.Text.Json;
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

    private bool HasFault => brokers.Nodes.All(static node => node.Resource.Faults is not null);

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

    /// <summary>Whether a broker says that it holds an answer. It also knows of a delayed message, which is in no topic yet.</summary>
    public async Task<bool> HasAnswerAsync()
    {
        var states = await TellAsync(new() { ["status"] = true }).ConfigureAwait(false);
        return states.Any(static state => JsonElement.Parse(state).TryGetProperty("heldAnswers", out var count) && count.GetInt32() > 0);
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
