using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Hosting.Lifetime;
using RocketAspire.Hosting.Readiness;
using RocketAspire.Hosting.Workarounds;

namespace RocketAspire.Hosting.Messages;

/// <summary>The end of a failed wait's message: the errors of the application's services, and what happened to the cluster.</summary>
internal static class ApplicationReport
{
    private static readonly TimeSpan LongestRead = TimeSpan.FromSeconds(10);

    public static async Task<string> ReadAsync(RocketMQClusterResource cluster, IServiceProvider services, IgnoredErrors? ignored = null)
    {
        var errors = await ErrorsAsync(ProgramsOf(services), services, "", ignored).ConfigureAwait(false);
        var problems = ClusterReadiness.Of(cluster).ProblemsOf(cluster.Nodes);
        return errors
            + Section(
                $"The time line of {cluster.Name} ends with:",
                [.. cluster.Notices.Timeline, $"now: {problems ?? "all nodes are well"}"]);
    }

    /// <param name="when">Empty, or which earlier run the log is of. It follows the name of each service.</param>
    public static async Task<string> ErrorsAsync(
        IEnumerable<IResource> programs, IServiceProvider services, string when, IgnoredErrors? ignored)
    {
        var reports = await Task.WhenAll(programs.Select(program => DescribeAsync(program, services, when, ignored))).ConfigureAwait(false);
        return string.Concat(reports);
    }

    public static IEnumerable<IResource> ProgramsOf(IServiceProvider services) =>
        services.GetRequiredService<DistributedApplicationModel>().Resources.Where(IsProgram);

    /// <summary>Whether the resource is a process or container that is no part of a cluster.</summary>
    public static bool IsProgram(IResource resource) =>
        resource is (ProjectResource or ExecutableResource or ContainerResource) and not IRocketMQNode
        && !Caretaker.IsOfCluster(resource);

    private static async Task<string> DescribeAsync(IResource program, IServiceProvider services, string when, IgnoredErrors? ignored)
    {
        services.GetRequiredService<ResourceNotificationService>().TryGetCurrentState(program.Name, out var current);
        if (current?.Snapshot.IsHidden == true) return "";
        List<string> lines = [];
        var isOfEarlierRun = when.Length > 0;
        if (!isOfEarlierRun && current?.Snapshot is { } shown && !shown.IsRunning)
            lines.Add($"Its state is {shown.State?.Text}{(shown.ExitCode is { } code ? $", with exit code {code}" : "")}.");
        try
        {
            // Aspire doesn't pass a token on to its control plane, so only the wait ends.
            var log = await services.GetRequiredService<ResourceLoggerService>().GetAllAsync(program).ToListAsync().AsTask()
                .WaitAsync(LongestRead).ConfigureAwait(false);
            lines.AddRange(LogErrors.Last(log.SelectMany(static batch => batch, static (_, line) => line.Content), ignored));
        }
        catch (Exception e)
        {
            // No failure of the control plane may replace the test's own.
            lines.Add($"Its log can't be read: {e.Message}");
        }

        return Section($"The last errors of {program.Name}{when}:", lines);
    }

    private static string Section(string title, List<string> lines) =>
        lines.Count == 0 ? "" : Environment.NewLine + string.Join(Environment.NewLine + "  ", lines.Prepend(title));
}
