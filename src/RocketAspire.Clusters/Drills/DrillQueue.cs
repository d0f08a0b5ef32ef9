using System.Globalization;
using System.Text;
using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Client.Common;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Clusters.Waits;
using RocketAspire.Operations;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Clusters.Drills;

/// <summary>The drill's own topic, which has one queue, and its consumer group of the same name.</summary>
internal sealed class DrillQueue(RocketMQConnection connection, IDrillNodes nodes)
{
    private static readonly TimeSpan BetweenAttempts = TimeSpan.FromMilliseconds(100);

    private readonly RocketMQAdmin _admin = new(connection, AdminScope.OfService with { Needs = group => group == nodes.Group });
    private readonly MessageSender _sender = new(connection);

    /// <summary>Each drill has another name, because Apache's brokers keep the offsets of a deleted topic for a while.</summary>
    public string Name { get; } = OffsetKey.DrillPrefix + Guid.NewGuid().ToString("N")[..8];

    /// <summary>Asks once. A failed request is a reason too.</summary>
    public static Task<string?> ReasonAsync(Func<Task<string?>> whyNot) => Reasons.AskAsync(whyNot, Failures.IsCluster);

    public Task<string?> WaitAsync(Func<Task<string?>> whyNot, TimeSpan limit, CancellationToken token) =>
        new LimitedWait(limit, connection.Options.Time) { BetweenLooks = BetweenAttempts }.TryAsync(() => ReasonAsync(whyNot), Name, token);

    public async Task CreateAsync(CancellationToken token)
    {
        var topic = new TopicConfig { TopicName = Name, ReadQueueNums = 1, WriteQueueNums = 1 };
        await _admin.Topics.CreateOrUpdateAsync(topic, [nodes.Group], token).ConfigureAwait(false);
        await _admin.Groups.CreateOrUpdateAsync(new() { GroupName = Name }, [nodes.Group], token).ConfigureAwait(false);
    }

    public async Task RemoveAsync(CancellationToken token)
    {
        await _admin.Groups.DeleteAsync(Name, withOffsets: true, token).ConfigureAwait(false);
        await _admin.Topics.DeleteAsync(Name, token).ConfigureAwait(false);
        if (await _admin.GetRouteAsync(Name, token).ConfigureAwait(false) is not null)
            throw new OperationException(Refusals.StillThere, "a name server", Name);
    }

    /// <summary>The addresses that clients get for the topic, by the nodes' ids; empty without a route.</summary>
    public async Task<IReadOnlyDictionary<long, string>> RouteAsync(CancellationToken token)
    {
        var route = await _admin.GetRouteAsync(Name, token).ConfigureAwait(false);
        return route?.BrokerDatas.FirstOrDefault(one => one.BrokerName == nodes.Group)?.BrokerAddrs ?? [];
    }

    public async Task<string> MasterAsync(CancellationToken token) =>
        (await RouteAsync(token).ConfigureAwait(false)).GetValueOrDefault(0)
        ?? throw new OperationException(Refusals.NoMaster, nodes.Group);

    /// <summary>The node that answers at an address. The engine's leader registers one that its whole group shares.</summary>
    public async Task<string> NodeAtAsync(string address, CancellationToken token)
    {
        if (nodes.Addresses.FirstOrDefault(node => node.Value == address).Key is { } known) return known;
        var setup = await BrokerSetup.ReadAsync(connection, address, token).ConfigureAwait(false);
        var own = $"{address[..address.LastIndexOf(':')]}:{setup.Settings.GetValueOrDefault(BrokerConf.ListenPort.Name)}";
        return nodes.Addresses.FirstOrDefault(node => node.Value == own).Key
            ?? throw new DrillException($"{address} is registered as a node of {nodes.Group}, and is none of the nodes of this cluster");
    }

    public async Task<SendResult> SendAsync(string address, int number, CancellationToken token)
    {
        var message = new RocketMQMessage(Name, Encoding.ASCII.GetBytes(number.ToString(CultureInfo.InvariantCulture)));
        return await _sender.SendAsync(address, new MessageQueue(Name, nodes.Group, 0), message, token).ConfigureAwait(false);
    }

    /// <param name="group">By default one that each broker has.</param>
    /// <returns>The numbers of the messages, and the offset after the last one.</returns>
    public async Task<(List<int> Numbers, long End)> ReadAsync(string address, CancellationToken token, string group = GroupNames.Tools)
    {
        var puller = new MessagePuller(connection, group);
        List<int> numbers = [];
        var offset = 0L;
        while (true)
        {
            var pulled = await puller.PullAsync(address, Name, 0, offset, cancellationToken: token).ConfigureAwait(false);
            numbers.AddRange(pulled.Messages.Select(static message => int.Parse(message.Body.Span, CultureInfo.InvariantCulture)));
            if (pulled.NextBeginOffset <= offset) return (numbers, offset);
            offset = pulled.NextBeginOffset;
        }
    }

    public Task CommitAsync(string address, long offset, CancellationToken token) =>
        _admin.Groups.SetOffsetAsync(address, Name, 0, Name, offset, token);

    public Task<long?> OffsetAsync(string address, CancellationToken token) => _admin.Groups.GetOffsetAsync(address, Name, 0, Name, token);
}
