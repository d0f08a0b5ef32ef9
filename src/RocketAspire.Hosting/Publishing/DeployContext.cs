using System.Reflection;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Eventing;
using Aspire.Hosting.Pipelines;
using Aspire.Hosting.Publishing;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Configuration.UserSecrets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using RocketAspire.Production.Deploying;
using RocketAspire.Production.Programs;

namespace RocketAspire.Hosting.Publishing;

/// <summary>Answers a deployment's questions from Aspire's model, and shows its progress in Aspire's command line tool.</summary>
/// <param name="step">Null for the plan, which precedes the pipeline.</param>
internal sealed class DeployContext(
    IServiceProvider services, DistributedApplicationModel model, PipelineStepContext? step, CancellationToken token) : IDeployContext
{
    public DeployContext(PipelineStepContext step)
        : this(step.Services, step.Model, step, step.CancellationToken)
    {
    }

    public CancellationToken Token => token;

    public TimeProvider Time => services.GetService<TimeProvider>() ?? TimeProvider.System;

    public CommandRunner? Runner => services.GetService<CommandRunner>();

    public List<IResource> Environments => [.. model.Resources.OfType<IComputeEnvironmentResource>()];

    /// <summary>Aspire names a project after the environment's resource and the AppHost's path.</summary>
    public IEnumerable<ServicesProject> ComposeProjects
    {
        get
        {
            var hash = services.GetRequiredService<IConfiguration>()["AppHost:PathSha256"];
            var suffix = hash is { Length: >= 8 } ? "-" + hash[..8] : "";
            return Environments.Select(one => new ServicesProject(one.Name, $"aspire-{one.Name}{suffix}".ToLowerInvariant()));
        }
    }

    /// <summary>One environment has the output folder for itself, and several have a folder each.</summary>
    public IEnumerable<string> ServicesFolders
    {
        get
        {
            var output = services.GetRequiredService<IPipelineOutputService>();
            return Environments.Count == 1 ? [output.GetOutputDirectory()] : Environments.Select(output.GetOutputDirectory);
        }
    }

    public string? KubeConfig => HelmEnvironment.KubeConfigOf(Environments[0]);

    public static DeployedApplication ApplicationOf(IDistributedApplicationBuilder app)
    {
        // A file-based AppHost derives its id from its path, which differs between runners. That id is no GUID.
        var secretsId = app.AppHostAssembly?.GetCustomAttribute<UserSecretsIdAttribute>()?.UserSecretsId;
        var id = Guid.TryParse(secretsId, out var guid) ? guid.ToString("N")[..8] : null;
        return new($"{app.Environment.ApplicationName}/{app.Environment.EnvironmentName.ToLowerInvariant()}", id);
    }

    public async Task<string> ContainerEngineAsync()
    {
        var runtime = await services.GetRequiredService<IContainerRuntimeResolver>().ResolveAsync(token).ConfigureAwait(false);
        return runtime.Name.ToLowerInvariant();
    }

    public async Task<IReadOnlyList<ServicesRelease>?> HelmReleasesAsync()
    {
        List<ServicesRelease> releases = [];
        try
        {
            foreach (var environment in Environments)
            {
                var space = await HelmEnvironment.NamespaceOfAsync(environment, token).ConfigureAwait(false);
                var name = await HelmEnvironment.ReleaseOfAsync(environment, token).ConfigureAwait(false);
                releases.Add(new(space, name));
            }
        }
        catch (MissingParameterValueException)
        {
            return null;
        }

        return releases;
    }

    public void Warn(string line)
    {
        if (step is null)
        {
            WarnInPipeline(line);
            return;
        }

        Log.NodeLine(step.Logger, LogLevel.Warning, line);
        // The output of later steps hides the log.
        step.Summary.Add("warning", line);
    }

    public async Task ShowAsync(string title, Func<Func<string, Task>, Task> work)
    {
        if (step is null) throw new InvalidOperationException("The plan changes nothing, so it has no tasks.");
        var task = await step.ReportingStep.CreateTaskAsync(title, token).ConfigureAwait(false);
        await using (task.ConfigureAwait(false))
        {
            try
            {
                await work(Report).ConfigureAwait(false);
            }
            catch (RocketMQSettingException)
            {
                await task.FailAsync(title, token).ConfigureAwait(false);
                throw;
            }
        }

        // Aspire's tool shows the lines of the log at once, but of a task's updates only the last.
        Task Report(string line)
        {
            Log.NodeLine(step.Logger, LogLevel.Information, line);
            return Task.CompletedTask;
        }
    }

    /// <summary>Aspire's tool shows only what is logged in the pipeline.</summary>
    private void WarnInPipeline(string line) =>
        services.GetRequiredService<IDistributedApplicationEventing>().Subscribe<BeforePublishEvent>((_, _) =>
        {
            Log.NodeLine(services.GetRequiredService<ILogger<DeployContext>>(), LogLevel.Warning, line);
            return Task.CompletedTask;
        });
}
