using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;

namespace RocketAspire.Hosting.Engines;

/// <summary>A resource that accompanies a cluster, such as the console. The cluster works without it.</summary>
internal static class OptionalResource
{
    private static readonly TimeSpan StartLimit = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Refuses the resource's start while its port is taken. The cluster runs without the resource.
    /// </summary>
    /// <param name="isTaken">Returns the reason in one line; null when the resource may start.</param>
    public static IResourceBuilder<T> RefuseWhenTaken<T>(
        this IResourceBuilder<T> optional, RocketMQClusterResource cluster, Func<string?> isTaken)
        where T : IResource
    {
        optional.ApplicationBuilder.Eventing.Subscribe<BeforeResourceStartedEvent>(optional.Resource, (_, _) =>
        {
            if (isTaken() is not { } reason) return Task.CompletedTask;
            cluster.Notices.WarnOfPart(reason);
            throw RocketMQSettingException.OfMachine(reason);
        });
        return optional;
    }

    /// <summary>
    /// Starts the resource when the cluster is ready for the first time, so that it doesn't slow down the nodes. WaitFor would block the
    /// application's start for as long as the cluster isn't ready.
    /// </summary>
    public static IResourceBuilder<T> StartAfter<T>(this IResourceBuilder<T> optional, RocketMQClusterResource cluster)
        where T : IResource
    {
        var resource = optional.Resource;
        var app = optional.ApplicationBuilder;
        var wasStarted = 0;
        app.Eventing.Subscribe<ResourceReadyEvent>(cluster, (e, _) =>
        {
            // The AppHost may have taken it out of the model.
            if (!app.Resources.Contains(resource) || Interlocked.Exchange(ref wasStarted, 1) != 0) return Task.CompletedTask;
            var commands = e.Services.GetRequiredService<ResourceCommandService>();
            HostTask.Start(e.Services, $"the start of {resource.Name}", async stopping =>
            {
                if (stopping.IsCancellationRequested) return;
                // Aspire logs a stack trace when its control plane stops during a start, so the application's end waits for this one.
                var start = new Task<Task>(() => commands.ExecuteCommandAsync(resource, KnownResourceCommands.StartCommand));
                using var delay = stopping.Register(() => Task.WaitAny([start.Unwrap()], StartLimit));
                start.Start();
                await start.Unwrap().ConfigureAwait(false);
            });
            return Task.CompletedTask;
        });
        return optional.WithExplicitStart();
    }
}
