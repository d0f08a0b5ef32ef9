using RocketAspire.Client;
using RocketAspire.Client.Messages;
using RocketAspire.Hosting;
using RocketAspire.Hosting.Settings;
using RocketAspire.Hosting.Topology;

namespace RocketAspire.Testing;

/// <summary>Gives a test server the topics and groups of <see cref="RocketMQTestServerOptions.TopicsFile"/>.</summary>
internal static class TestDeclarations
{
    /// <exception cref="RocketMQTestServerException">The file has a mistake, or asks for more than the imitated release has.</exception>
    public static DeclarationSet? Read(RocketMQTestServerOptions options)
    {
        if (options.TopicsFile is not { } path) return null;
        try
        {
            var file = TopicsFile.Read(Path.GetFullPath(path), path);
            var name = file.Topics?.FirstOrDefault(static one => one.Kind is TopicKind.Priority or TopicKind.Lite)?.Name
                ?? file.Groups?.FirstOrDefault(static one => !one.Attributes.IsEmpty)?.Name;
            return name is not null && options.FindRelease() is { } release
                ? throw new RocketMQSettingException($"{path}: {name} needs a later RocketMQ than {release}, which the server imitates")
                : file;
        }
        catch (RocketMQSettingException e)
        {
            throw new RocketMQTestServerException($"RocketMQTestServerOptions.TopicsFile: {e.Message}");
        }
    }

    public static async Task ApplyAsync(RocketMQTestServer server, DeclarationSet file, string? space, CancellationToken cancellationToken)
    {
        // A kept folder may have the topics and groups already.
        var topics = (await server.Admin.Topics.ListAsync(cancellationToken).ConfigureAwait(false))
            .ToDictionary(static one => one.Name, static one => one.Configs.Values.First());
        foreach (var topic in file.Topics?.Select(one => one with { Name = Namespaces.Wrap(space, one.Name) }) ?? [])
        {
            if (topic.ChangeOf(topics.GetValueOrDefault(topic.Name)) is { } config)
                await server.Admin.Topics.CreateOrUpdateAsync(config, cancellationToken: cancellationToken).ConfigureAwait(false);
            if (topic.Kind is { } kind && server.Cluster.Release is not { HasProxy: false }) server.Cluster.Types.Set(topic.Name, kind);
        }

        var groups = (await server.Admin.Groups.ListAsync(cancellationToken).ConfigureAwait(false))
            .ToDictionary(static one => one.Name, static one => one.Configs.Values.First());
        foreach (var group in file.Groups?.Select(one => one with { Name = Namespaces.Wrap(space, one.Name) }) ?? [])
        {
            if (group.ChangeOf(groups.GetValueOrDefault(group.Name)) is { } config)
                await server.Admin.Groups.CreateOrUpdateAsync(config, cancellationToken: cancellationToken).ConfigureAwait(false);
        }
    }
}
