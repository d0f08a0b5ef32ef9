using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;

namespace RocketAspire.Hosting.Workarounds;

/// <summary>
/// Containers on the network of this machine or of another container. Aspire puts each of its containers on a network of its own, and no
/// engine allows both. So the resource is the engine's program instead: it runs as long as the container, and ends with its exit code.
/// </summary>
internal static class ContainerProcess
{
    /// <param name="process">An executable resource whose command is the engine's program.</param>
    /// <param name="container">Describes the container. It is not in the model.</param>
    /// <param name="removeAsync">Removes the container of this name, if it exists.</param>
    public static IResourceBuilder<T> Runs<T>(
        this IResourceBuilder<T> process, ContainerResource container, Func<string, CancellationToken, Task> removeAsync)
        where T : ExecutableResource
    {
        // The container listens directly on this machine's port.
        foreach (var endpoint in container.Annotations.OfType<EndpointAnnotation>())
            process.WithEndpoint(endpoint.Name, e => e.ListenAt(endpoint.UriScheme, endpoint.TargetPort));

        // The node's commands find the container by this name.
        var name = container.Annotations.OfType<ContainerNameAnnotation>().Last();
        // Docker removes a container a moment after the program that ran it has ended.
        process.ApplicationBuilder.Eventing.Subscribe<BeforeResourceStartedEvent>(
            process.Resource, (_, cancellationToken) => removeAsync(name.Name, cancellationToken));
        return process
            .WithAnnotation(name)
            .WithEnvironment(async context =>
            {
                foreach (var own in container.Annotations.OfType<EnvironmentCallbackAnnotation>())
                    await own.Callback(context).ConfigureAwait(false);
            })
            .WithArgs(async context =>
            {
                foreach (var word in (string[])["run", "--rm", "--name", name.Name]) context.Args.Add(word);
                foreach (var word in await OptionsAsync(container, context).ConfigureAwait(false)) context.Args.Add(word);
                context.Args.Add(container.TryGetContainerImageName(out var image) ? image : "");
                foreach (var own in container.Annotations.OfType<CommandLineArgsCallbackAnnotation>().ToList())
                    await own.Callback(context).ConfigureAwait(false);
            });
    }

    private static async Task<IReadOnlyList<object>> OptionsAsync(ContainerResource container, CommandLineArgsCallbackContext context)
    {
        var options = new List<object>();
        foreach (var mount in container.Annotations.OfType<ContainerMountAnnotation>())
        {
            var kind = mount.Type == ContainerMountType.Volume ? "volume" : "bind";
            options.AddRange([
                "--mount",
                $"type={kind},source={mount.Source},target={mount.Target}{(mount.IsReadOnly ? ",readonly" : "")}",
            ]);
        }

        var variables = new Dictionary<string, object>();
        foreach (var own in container.Annotations.OfType<EnvironmentCallbackAnnotation>())
            await own.Callback(new(context.ExecutionContext, container, variables, context.CancellationToken)).ConfigureAwait(false);
        // The program takes the values from its own environment, because each list of processes shows arguments.
        foreach (var key in variables.Keys) options.AddRange(["--env", key]);
        foreach (var own in container.Annotations.OfType<ContainerRuntimeArgsCallbackAnnotation>())
            await own.Callback(new(options, context.CancellationToken)).ConfigureAwait(false);
        return options;
    }
}
