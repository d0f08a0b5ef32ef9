using RocketAspire.Hosting;
using RocketAspire.Production.Publishing;

namespace RocketAspire.Production.Deploying;

/// <summary>What the start of a cluster leaves to the step after the services.</summary>
/// <param name="HasOldRights">Whether the set-up has left accounts or permissions that are no longer declared.</param>
internal sealed record StartResult(bool HasOldRights)
{
    public static StartResult NothingLeft { get; } = new(HasOldRights: false);
}

/// <summary>
/// A target as <see cref="DeployTarget.CheckAsync"/> has found it. Only this type changes nodes, so no change can precede the check.
/// It belongs to the step that has checked, and ends with that step's cancellation.
/// </summary>
internal abstract class CheckedTarget
{
    protected abstract DeployTarget Target { get; }

    protected DeployedCluster Cluster => Target.Cluster;

    protected string Place => Target.Place;

    /// <summary>Stops the former nodes, confirms again that they hold no message, and removes them. Their volumes stay.</summary>
    /// <returns>The target without these nodes.</returns>
    /// <exception cref="RocketMQSettingException">A message may have arrived; the nodes run again.</exception>
    public abstract Task<CheckedTarget> RemoveEmptyNodesAsync();

    /// <summary>Returns when the cluster runs, has its declarations, and admits the services.</summary>
    /// <param name="keepsRights">Whether the services keep their rights until <see cref="DeployTarget.RemoveOldRightsAsync"/>.</param>
    /// <exception cref="RocketMQSettingException">The services must not be deployed.</exception>
    public abstract Task<StartResult> StartAsync(bool keepsRights);

    protected RocketMQSettingException NoLongerEmpty() =>
        new($"{Place} no longer confirms that it holds no message, so its nodes stay as they are; deploy again");

    protected RocketMQSettingException MustRestart(IEnumerable<string> nodes, string before, string options) => new(
        $"{string.Join(", ", nodes)} of {Cluster.Name} must restart for this publish, so no service was deployed; "
        + $"{RestartCommand(before, options)}, and deploy again");

    /// <param name="before">What the user must do first, with a comma at its end.</param>
    /// <param name="options">The options that the tool needs to reach this target.</param>
    protected string RestartCommand(string before, string options) =>
        PublishedOutput.NextStepIn($"{before}run rocketmq restart {{folder}}", Cluster.Folder) + options;
}
