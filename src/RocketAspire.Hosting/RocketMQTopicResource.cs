using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Client;
using RocketAspire.Hosting.Connections;
using RocketAspire.Hosting.Topology;

namespace RocketAspire.Hosting;

/// <summary>A topic of a cluster. Its connection string is the cluster's with the key <c>Topic</c>.</summary>
[AspireExport]
public sealed class RocketMQTopicResource
    : Resource, IResourceWithParent<RocketMQClusterResource>, IResourceWithConnectionString, IDeclaredResource
{
    internal RocketMQTopicResource(string name, string topicName, RocketMQClusterResource parent)
        : base(name) => (Declaration, Parent) = (new(topicName), parent);

    public RocketMQClusterResource Parent { get; }

    /// <summary>The name that clients use.</summary>
    public string TopicName => Declaration.Name;

    public ReferenceExpression ConnectionStringExpression => ConnectionExpressions.WithKeys(Parent, Keys);

    internal DeclaredTopic Declaration { get; set; }

    IEnumerable<(string Key, string Value)> IDeclaredResource.Keys => Keys;

    private (string, string)[] Keys => [(ConnectionKeys.Topic, TopicName)];

    IEnumerable<KeyValuePair<string, ReferenceExpression>> IResourceWithConnectionString.GetConnectionProperties() =>
        ConnectionExpressions.Properties(Parent, Keys);
}
