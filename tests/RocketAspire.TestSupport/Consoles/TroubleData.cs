using System.Text;
using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.TestSupport.Consoles;

/// <summary>Adds consumer groups in each kind of trouble to a cluster, and topics with priorities and lite topics.</summary>
public static class TroubleData
{
    /// <summary>The messages in <see cref="MessagesData.Topic"/>, all of which are dead letters of the group billing.</summary>
    public const int Orders = 16;

    public static async Task AddToAsync(MessagesData data)
    {
        var (cluster, groups) = (data.Cluster, data.Cluster.Admin.Groups);
        await cluster.TopicAsync(topic: "chats", type: TopicAttributes.LiteType);
        await cluster.TopicAsync(topic: "jobs", type: TopicAttributes.PriorityType);
        await data.ConsumeAsync("audit");
        await groups.CreateOrUpdateAsync(new() { GroupName = "archive" }, cancellationToken: Ct);
        await groups.CreateOrUpdateAsync(new() { GroupName = "shipping" }, cancellationToken: Ct);
        foreach (var broker in (string[])["broker-a", "broker-b"])
            await groups.SetOffsetAsync(cluster.Address(broker), MessagesData.Topic, 0, "shipping", 0, Ct);
        await groups.CreateOrUpdateAsync(
            new() { GroupName = "reports", SubscriptionDataSet = [new(MessagesData.Topic, "TAG", "*", 0)] }, cancellationToken: Ct);
        await groups.CreateOrUpdateAsync(
            new() { GroupName = "helpdesk", Attributes = new(StringComparer.Ordinal) { ["+" + GroupAttributes.LiteBindTopic] = "chats" } },
            cancellationToken: Ct);
        for (var i = 0; i < 3; i++)
        {
            var body = Encoding.UTF8.GetBytes(
                $$"""{"ticket":{{i}},"customer":"火箭","text":"The booster arrived without its fins. Please send four of them.","urgent":true}""");
            var session = new Dictionary<string, string> { [MessageProperties.LiteTopic] = $"session-{i / 2}" };
            await data.Producer.SendAsync(new RocketMQMessage("chats", body) { Properties = session }, Ct);
            await data.Producer.SendAsync(new RocketMQMessage("jobs", body) { Priority = i, Keys = [$"job-{i}"], Tag = "repair" }, Ct);
        }

        await data.BuryAsync("billing", Orders);
    }
}
