using System.ComponentModel;
using System.Reflection;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;

namespace RocketAspire.Hosting.Standalone;

/// <summary>
/// Builds the console and the sample's services when their resources start, because the cluster is ready sooner without them. Only the
/// checkout's own AppHost lists such projects.
/// </summary>
/// <remarks>
/// MSBuild takes seconds even to find that they are current, so it runs only when a source file is newer than built.stamp.
/// </remarks>
internal static class OnDemandBuilds
{
    private const string MetadataKey = "rocketaspireondemand";

    private static readonly TimeSpan BetweenTries = TimeSpan.FromMilliseconds(200);

    /// <summary>Whether the AppHost builds the program at this path when it needs it.</summary>
    public static bool Covers(IDistributedApplicationBuilder app, string program) => Find(app, program) is not null;

    /// <summary>Call it after the resource's other checks: their handlers run first.</summary>
    /// <param name="program">The path of the resource's project, or of a file in its output.</param>
    /// <param name="title">What the terminal calls it.</param>
    public static void BuildBeforeStart(
        IResourceBuilder<RocketMQClusterResource> cluster, IResource resource, string program, string title)
    {
        var (app, notices) = (cluster.ApplicationBuilder, cluster.Resource.Notices);
        if (Find(app, program) is not { } project) return;
        app.Eventing.Subscribe<BeforeResourceStartedEvent>(resource, async (e, cancellationToken) =>
        {
            var stopping = HostTask.StoppingOf(e.Services);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, stopping);
            try
            {
                if (!project.IsCurrent) await UpdateAsync(either.Token).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (stopping.IsCancellationRequested)
            {
                // Aspire would log it with a stack trace.
            }
        });

        async Task UpdateAsync(CancellationToken cancellationToken)
        {
            // The projects share references, and so do two AppHosts of one checkout.
            using var turn = await TakeTurnAsync(app.AppHostDirectory, cancellationToken).ConfigureAwait(false);
            if (project.IsCurrent) return;
            var reason = project.WasBuilt ? ", because sources have changed" : "; this happens once";
            notices.SayOfPart($"building {title} before it starts{reason}");
            if (await BuildAsync(project, cancellationToken).ConfigureAwait(false) is not { } output) return;
            var problem = $"{title} doesn't start, because its build failed; try {project.Command}";
            notices.WarnOfPart(problem + Environment.NewLine + output.TrimEnd());
            throw RocketMQSettingException.OfMachine(problem);
        }
    }

    private static OnDemandProject? Find(IDistributedApplicationBuilder app, string program)
    {
        if (app.AppHostAssembly is not { } assembly) return null;
        var configuration = assembly.GetCustomAttribute<AssemblyConfigurationAttribute>()?.Configuration ?? "Debug";
        var checkout = Path.GetFullPath("..", app.AppHostDirectory);
        return assembly.GetCustomAttributes<AssemblyMetadataAttribute>()
            .Where(static metadata => metadata.Key == MetadataKey && File.Exists(metadata.Value))
            .Select(metadata => new OnDemandProject(metadata.Value!, configuration, checkout))
            .FirstOrDefault(project =>
                Path.GetFullPath(program).StartsWith(project.Folder + Path.DirectorySeparatorChar, StringComparison.OrdinalIgnoreCase));
    }

    private static async Task<string?> BuildAsync(OnDemandProject project, CancellationToken cancellationToken)
    {
        try
        {
            return await project.BuildAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Win32Exception e)
        {
            return e.Message;
        }
    }

    private static async Task<FileStream> TakeTurnAsync(string appHostFolder, CancellationToken cancellationToken)
    {
        var path = Path.Combine(Directory.CreateDirectory(Path.Combine(appHostFolder, "obj")).FullName, "on-demand.lock");
        while (true)
        {
            try
            {
                return new FileStream(path, FileMode.OpenOrCreate, FileAccess.Read, FileShare.None);
            }
            catch (IOException) when (File.Exists(path))
            {
                await Task.Delay(BetweenTries, cancellationToken).ConfigureAwait(false);
            }
        }
    }
}
