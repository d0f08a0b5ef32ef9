using Aspire.Hosting.Pipelines;
using Microsoft.Extensions.Logging;

// Aspire marks its pipeline API as experimental, so a later version may change it.
#pragma warning disable ASPIREPIPELINES001

namespace RocketAspire.Hosting.Deploying;

/// <summary>Shows the warnings and the progress of a step in Aspire's command line tool.</summary>
internal static class StepReport
{
    /// <summary>The summary repeats the line, because the output of later steps hides it.</summary>
    public static void Warn(PipelineStepContext context, string line)
    {
        Log.NodeLine(context.Logger, LogLevel.Warning, line);
        context.Summary.Add("warning", line);
    }

    /// <summary>Shows the work as a task of the step.</summary>
    public static Task ShowAsync(PipelineStepContext context, string title, Func<Task> work) => ShowAsync(context, title, _ => work());

    /// <summary>Shows the work as a task of the step. The work gets a function that reports its progress.</summary>
    public static async Task ShowAsync(PipelineStepContext context, string title, Func<Func<string, Task>, Task> work)
    {
        var task = await context.ReportingStep.CreateTaskAsync(title, context.CancellationToken).ConfigureAwait(false);
        await using (task.ConfigureAwait(false))
        {
            try
            {
                await work(Report).ConfigureAwait(false);
            }
            catch (RocketMQSettingException)
            {
                await task.FailAsync(title, context.CancellationToken).ConfigureAwait(false);
                throw;
            }
        }

        // Aspire's tool shows the lines of the log at once, but of a task's updates only the last.
        Task Report(string line)
        {
            Log.NodeLine(context.Logger, LogLevel.Information, line);
            return Task.CompletedTask;
        }
    }
}
