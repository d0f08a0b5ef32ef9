using System.Globalization;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Client;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting.Connections;

namespace RocketAspire.Hosting;

/// <summary>A consumer group that the AppHost declares on a cluster. Create one with <c>AddConsumerGroup</c>.</summary>
[AspireExport]
public sealed class RocketMQConsumerGroupResource
    : Resource, IResourceWithParent<RocketMQClusterResource>, IResourceWithConnectionString, IDeclaredResource
{
    internal RocketMQConsumerGroupResource(string name, string groupName, RocketMQClusterResource parent)
        : base(name) => (Declaration, Parent) = (new(groupName), parent);

    /// <summary>The cluster that has this group.</summary>
    public RocketMQClusterResource Parent { get; }

    /// <summary>The group's name in RocketMQ, which clients use. It can differ from the resource's name.</summary>
    public string GroupName => Declaration.Name;

    /// <summary>The cluster's connection string, with the group's name, subscriptions and declared delivery settings.</summary>
    public ReferenceExpression ConnectionStringExpression => ConnectionExpressions.WithKeys(Parent, Keys());

    internal DeclaredGroup Declaration { get; set; }

    IEnumerable<(string Key, string Value)> IDeclaredResource.Keys => Keys();

    IEnumerable<KeyValuePair<string, ReferenceExpression>> IResourceWithConnectionString.GetConnectionProperties() =>
        ConnectionExpressions.Properties(
            Parent,
            // Most groups have one subscription, whose parts a service can use without parsing.
            Declaration.Subscriptions is [var only] ? [.. Keys(), (ConnectionKeys.Topic, only.Topic), ("Tags", only.Tags)] : Keys());

    private IEnumerable<(string, string)> Keys()
    {
        yield return (ConnectionKeys.Group, GroupName);
        var subscriptions = string.Join(';', Declaration.Subscriptions.Select(static one => $"{one.Topic}:{one.Tags}"));
        if (subscriptions.Length > 0) yield return (ConnectionKeys.Subscriptions, subscriptions);
        if (Declaration.IsOrdered is { } isOrdered) yield return (ConnectionKeys.Ordered, isOrdered ? "true" : "false");
        if (Declaration.Pops is { } pops) yield return (ConnectionKeys.Pop, pops ? "true" : "false");
        if (Declaration.MaxRetries is { } retries) yield return (ConnectionKeys.MaxRetries, retries.ToString(CultureInfo.InvariantCulture));
    }
}
