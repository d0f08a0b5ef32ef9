using RocketAspire.Hosting.Settings;

namespace RocketAspire.Hosting.Tests;

/// <summary>An application with one cluster, which is built and thrown away again.</summary>
internal static class TestModel
{
    /// <param name="use">Gets the cluster before the application is built.</param>
    public static void Model(
        string[] args,
        Action<IResourceBuilder<RocketMQClusterResource>> use,
        params (string Key, string Value)[] settings
    ) => Model(args, use, false, settings);

    public static void Model(
        string[] args,
        Action<IResourceBuilder<RocketMQClusterResource>> use,
        bool start,
        params (string Key, string Value)[] settings
    )
    {
        var builder = DistributedApplicationTestingBuilder.Create(args);
        foreach (var (key, value) in settings) builder.Configuration[key] = value;
        if (start) HostKinds.Set(HostKinds.OptionsOf(builder), HostKind.ClusterByRun);
        var cluster = builder.AddRocketMQ("rocketmq");
        string folder;
        try
        {
            use(cluster);
        }
        finally
        {
            folder = cluster.Resource.DataPath;
            using var app = builder.Build();
            if (start) app.StartAsync(TestContext.Current.CancellationToken).GetAwaiter().GetResult();
        }
        Assert.False(Directory.Exists(folder), "the temporary folder is left");
    }

    /// <summary>The nodes of a cluster, by name. Their states can be written, because no application does.</summary>
    public static Dictionary<string, IRocketMQNode> NodesOf(params string[] args)
    {
        Dictionary<string, IRocketMQNode> nodes = [];
        Model(args, cluster => nodes = cluster.Resource.Nodes.ToDictionary(static node => node.Name));
        return nodes;
    }

    public static IRocketMQNode Node(IResourceBuilder<RocketMQClusterResource> cluster, string name) =>
        cluster.Resource.Nodes.Single(n => n.Name == name);

    /// <summary>The model of a cluster whose data outlives the application.</summary>
    public static void Keep(Action<IResourceBuilder<RocketMQClusterResource>> use, string? path, params string[] args)
    {
        var builder = DistributedApplicationTestingBuilder.Create(args);
        var cluster = builder.AddRocketMQ("rocketmq");
        use(cluster);
        using (builder.Build())
        {
            if (path is not null) Assert.Equal(path, cluster.Resource.DataPath);
            Assert.False(cluster.Resource.IsDataTemporary);
        }

        Assert.True(Directory.Exists(cluster.Resource.DataPath));
    }

    /// <summary>The variables of a resource, as the network that it is in sees them.</summary>
    public static List<string> VariablesOf(IResourceBuilder<IResource> client, NetworkIdentifier? network = null)
    {
        var variables = new Dictionary<string, object>();
        var context = new EnvironmentCallbackContext(client.ApplicationBuilder.ExecutionContext, client.Resource, variables);
        foreach (var callback in client.Resource.Annotations.OfType<EnvironmentCallbackAnnotation>())
            Assert.True(callback.Callback(context).IsCompletedSuccessfully);
        var texts = new List<string>();
        foreach (var (name, value) in variables)
        {
            var text = ((IValueProvider)value).GetValueAsync(new ValueProviderContext { Network = network }, CancellationToken.None);
            Assert.True(text.IsCompletedSuccessfully, $"{name} waits for something");
            texts.Add($"{name}={text.Result}");
        }

        return [.. texts.Order(StringComparer.Ordinal)];
    }
}
