using System.Text;
using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Long.Tests.Matrix;

/// <summary>
/// What one cell of the matrix works on: a topic with messages and a dead letter on each master, two groups and an account. It reads their
/// state from each node directly, without a name server.
/// </summary>
internal sealed class MatrixSubjects(MatrixCluster cluster, int number)
{
    /// <summary>The name of a topic and a group, and the tag of messages, that only broker-b has.</summary>
    public const string OnlyOnB = "only-on-b";

    public const string Key = "key";
    public const string Resource = "Topic:granted";

    /// <summary>The name of the topic, of the group that reads it, of the account and of a value of the name servers.</summary>
    public string Name { get; } = $"subject{number}";

    /// <summary>A topic without messages, and a group without offsets.</summary>
    public string Other => Name + "-other";

    /// <summary>A name that nothing has.</summary>
    public string New => Name + "-new";

    /// <summary>A value for a setting, which no other cell uses.</summary>
    public int Number => 100 + number;

    public MatrixCluster Cluster => cluster;

    /// <summary>The message on broker-b.</summary>
    public MessageRecord Message { get; private set; } = null!;

    public string MessageId => MessageProperties.Get(Message.Properties.Span, MessageProperties.UniqKey)!;

    /// <summary>The id of a connected client of the group, if it has one.</summary>
    public string Client { get; set; } = "no-client";

    private RocketMQAdmin Admin => cluster.Admin;

    public async Task<MatrixSubjects> CreateAsync()
    {
        foreach (var name in (string[])[Name, Other])
        {
            var topic = new TopicConfig { TopicName = name, ReadQueueNums = 1, WriteQueueNums = 1 };
            await Admin.Topics.CreateOrUpdateAsync(topic, null, Ct);
            await Admin.Groups.CreateOrUpdateAsync(new() { GroupName = name }, null, Ct);
        }

        await FillAsync(cluster.A, "on-a");
        await FillAsync(cluster.B, OnlyOnB);
        await Admin.NameServers.SetValueAsync(Name, Key, "old", Ct);
        if (!cluster.Is53) return this;
        await Admin.Users.CreateAsync(new(Name, "first-secret", UserInfo.Normal, UserInfo.Enable), Ct);
        await Admin.Users.PutPoliciesAsync(PolicyFor("Pub"), Ct);
        return this;
    }

    public AclInfo PolicyFor(string action) =>
        new(AclInfo.UserPrefix + Name, [new(AclInfo.Custom, [new(Resource, [action], [], AclInfo.Allow)])]);

    /// <summary>Returns the facts by names that all cells share, such as "b: offset of NAME".</summary>
    /// <param name="nodes">The brokers that answer.</param>
    public async Task<Dictionary<string, string>> FactsAsync(IEnumerable<string> nodes)
    {
        var facts = new Dictionary<string, string> { ["value"] = $"{await Admin.NameServers.GetValueAsync(Name, Key, Ct)}" };
        var messages = 0L;
        foreach (var node in nodes)
        {
            var label = node == cluster.A ? "a" : node == cluster.B ? "b" : "slave of b";
            await foreach (var (name, value) in FactsOfAsync(node)) facts[$"{label}: {name.Replace(Name, "NAME")}"] = $"{value}";
            // Any broker can get a new message.
            foreach (var topic in node == cluster.SlaveOfB ? [] : (string[])[Name, Other])
                messages += Math.Max(0, await Admin.GetMaxOffsetAsync(node, topic, 0, Ct));
        }

        facts["messages"] = $"{messages}";
        return facts;
    }

    private async IAsyncEnumerable<(string Name, object? Value)> FactsOfAsync(string node)
    {
        foreach (var name in cluster.Is53 ? (string[])[Name, New] : [])
        {
            var user = await Admin.Users.GetAsync(node, name, Ct);
            var policies = user is null ? null : await Admin.Users.GetPoliciesAsync(node, name, Ct);
            yield return ($"account {name}", user?.Password + Encoding.UTF8.GetString(policies?.Encode() ?? []));
        }

        // A slave copies the rest at its own pace.
        if (node == cluster.SlaveOfB) yield break;
        var topics = TopicConfigAndVersion.Decode(await ReadAsync(node, RequestCode.GetAllTopicConfig)).TopicConfigTable;
        var groups = SubscriptionGroupAndVersion.Decode(await ReadAsync(node, RequestCode.GetAllSubscriptiongroupConfig)).Groups;
        var offsets = ConsumerOffsets.Decode(await ReadAsync(node, RequestCode.GetAllConsumerOffset));
        foreach (var name in (string[])[Name, Other, New])
        {
            yield return ($"topic {name}", topics.GetValueOrDefault(name)?.ReadQueueNums);
            yield return ($"group {name}", groups.GetValueOrDefault(name)?.ConsumeEnable);
            yield return ($"offset of {name}", offsets.GetValueOrDefault((Name, name))?.GetValueOrDefault(0));
        }

        yield return ("resent letters", offsets.GetValueOrDefault((TopicNames.Dlq(Name), GroupNames.Tools))?.GetValueOrDefault(0) ?? 0);
        yield return ("setting", (await Admin.Brokers.GetConfigAsync(node, Ct))["fileReservedTime"] == $"{Number}");
        if (!cluster.Is53) yield break;
        var modes = MessageRequestModes.Decode(await ReadAsync(node, RequestCode.GetAllMessageRequestMode));
        yield return ("mode", modes.Exists(mode => mode.Topic == Name));
    }

    private async Task<byte[]> ReadAsync(string node, int code) =>
        (await cluster.Connection.DemandAsync(node, RemotingCommand.CreateRequest(code), Ct)).Body.ToArray();

    /// <summary>Stores two messages. The group has given up the first one, and has not reached the second.</summary>
    private async Task FillAsync(string master, string tag)
    {
        for (var i = 0; i < 2; i++)
        {
            ExtFields fields = new()
            {
                { "a", "matrix" }, { "b", Name }, { "c", TopicNames.SystemDefault }, { "d", 1 }, { "e", 0 }, { "f", 0 }, { "h", 0 },
                { "g", DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() },
                { "i", $"KEYS\u0001{Key}\u0002TAGS\u0001{tag}\u0002UNIQ_KEY\u0001{Name}-{tag[^1]}{i}" },
            };
            var send = RemotingCommand.CreateRequest(RequestCode.SendMessageV2, fields, "x"u8.ToArray());
            await cluster.Connection.DemandAsync(master, send, Ct);
        }

        await Eventually.TrueAsync("the messages", async () => await Admin.GetMaxOffsetAsync(master, Name, 0, Ct) == 2);
        Message = (await new MessagePuller(cluster.Connection, Name).PullAsync(master, Name, 0, 0, cancellationToken: Ct)).Messages[0];
        await Admin.Groups.SetOffsetAsync(master, Name, 0, Name, 1, Ct);
        await new PoppingClient(cluster.Connection, master, Name, Name).GiveUpAsync(Message);
    }
}
