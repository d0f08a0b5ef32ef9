using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Client;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting.Connections;

namespace RocketAspire.Hosting;

/// <summary>A topic that the AppHost declares on a cluster. Create one with <c>AddTopic</c>.</summary>
[AspireExport]
public sealed class RocketMQTopicResource
    : Resource, IResourceWithParent<RocketMQClusterResource>, IResourceWithConnectionString, IDeclaredResource
{
    internal RocketMQTopicResource(string name, string topicName, RocketMQClusterResource parent)
        : base(name) => (Declaration, Parent) = (new(topicName), parent);

    /// <summary>The cluster that has this topic.</summary>
    public RocketMQClusterResource Parent { get; }

    /// <summary>The topic's name in RocketMQ, which clients use. It can differ from the resource's name.</summary>
    public string TopicName => Declaration.Name;

    /// <summary>The cluster's connection string, with the topic's name under the key <c>Topic</c>.</summary>
    public ReferenceExpression ConnectionStringExpression => ConnectionExpressions.WithKeys(Parent, Keys);

    internal DeclaredTopic Declaration { get; set; }

    IEnumerable<(string Key, string Value)> IDeclaredResource.Keys => Keys;

    private (string, string)[] Keys => [(ConnectionKeys.Topic, TopicName)];

    IEnumerable<KeyValuePair<string, ReferenceExpression>> IResourceWithConnectionString.GetConnectionProperties() =>
        ConnectionExpressions.Properties(Parent, Keys);
}
