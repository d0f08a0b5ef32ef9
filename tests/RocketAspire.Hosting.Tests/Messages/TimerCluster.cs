using System.Globalization;
using System.Net;
using RocketAspire.Clusters.Waits;
using RocketAspire.Hosting.Messages;
using RocketAspire.Operations.Reading;
using RocketAspire.Protocol.Messages;
using RocketAspire.TestSupport;

namespace RocketAspire.Hosting.Tests.Messages;

/// <summary>A master with the topic Orders and the group parcels. A test writes its timers directly to the store.</summary>
internal sealed class TimerCluster(EmbeddedCluster nodes) : IAsyncDisposable
{
    public const string Topic = "Orders";
    public const string Group = "parcels";

    private const string Reminders = "Reminders";

    private static readonly IPEndPoint Host = new(IPAddress.Loopback, 1);

    private readonly RocketMQClusterResource _resource = new("rocketmq") { Existing = new(new ParameterResource("list", _ => ""), null) };

    public EmbeddedCluster Nodes => nodes;

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    public static async Task<TimerCluster> StartAsync()
    {
        var nodes = await EmbeddedCluster.StartAsync();
        await nodes.TopicAsync(queues: 1, Topic);
        await nodes.TopicAsync(queues: 1, Reminders);
        await nodes.Admin.Groups.CreateOrUpdateAsync(new() { GroupName = Group }, cancellationToken: Ct);
        return new(nodes);
    }

    /// <summary>Adds timers that were due an hour ago, and waits until the broker has delivered them.</summary>
    public async Task AddOldTimersAsync(int count, string target = Reminders)
    {
        var delivered = nodes.Broker().Store.QueueBounds(target, 0).Max + count;
        var properties = TimerOf(target, TimeSpan.FromHours(-1));
        for (var i = 0; i < count; i++) Append(properties);
        await Eventually.TrueAsync(
            "the old timers to fire", () => nodes.Broker().Store.QueueBounds(target, 0).Max == delivered, Eventually.LongestHold);
        await Eventually.TrueAsync("the broker to report its progress", () =>
            nodes.Broker().Timers.Checkpoint?.QueueOffset == nodes.Broker().Store.QueueBounds(TopicNames.Timer, 0).Max);
    }

    public void AddReminder(TimeSpan delay) => Append(TimerOf(Reminders, delay));

    public void AddRetry(TimeSpan delay, string group = Group, string? id = null)
    {
        var properties = TimerOf(TopicNames.Retry(group), delay);
        properties = MessageProperties.With(properties, MessageProperties.RetryTopic, Topic);
        Append(MessageProperties.With(properties, MessageProperties.UniqKey, id ?? Guid.NewGuid().ToString("N")));
    }

    /// <summary>One poll of a new wait, and the number of messages that the broker has handed out for it.</summary>
    public async Task<(MessagesLeft Left, long Pulled)> PollAsync()
    {
        nodes.Broker().Store.CatchUp();
        var before = await PulledAsync();
        var left = await new RemoteMessages(_resource, nodes.Connection).BacklogAsync(Topic, Group, Ct);
        return (left, await PulledAsync() - before);
    }

    public BrokerReader Reader() => new(new(nodes.Connection, nodes.Admin, nodes.Admin, GroupNames.Tools, Ct), nodes.Address());

    public Task<IEnumerable<string>> ExplainAsync() => new RemoteMessages(_resource, nodes.Connection).ExplainAsync(Topic, Group);

    public ValueTask DisposeAsync() => nodes.DisposeAsync();

    private static byte[] TimerOf(string target, TimeSpan delay)
    {
        var outMs = TimerProperties.OutMs((DateTimeOffset.UtcNow + delay).ToUnixTimeMilliseconds());
        return MessageProperties.Encode(new Dictionary<string, string>
        {
            [MessageProperties.TimerOutMs] = outMs.ToString(CultureInfo.InvariantCulture),
            [MessageProperties.RealTopic] = target,
            [MessageProperties.RealQueueId] = "0",
        });
    }

    private void Append(byte[] properties) => nodes.Broker().Store.Append(
        new() { Topic = TopicNames.Timer, BornHost = Host, StoreHost = Host, Body = "1"u8.ToArray(), Properties = properties });

    private async Task<long> PulledAsync()
    {
        var runtime = await Reader().Runtime;
        return long.Parse(runtime["msgGetTotalTodayNow"], CultureInfo.InvariantCulture);
    }
}
