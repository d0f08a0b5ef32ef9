using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Clusters.Settings;
using RocketAspire.Hosting.Access;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Accounts;
using RocketAspire.Production.Publishing.Records;

namespace RocketAspire.Hosting.Publishing;

internal sealed class ClusterPublisher(IResourceBuilder<RocketMQClusterResource> cluster, ClusterBuilder builder)
{
    private readonly IDistributedApplicationBuilder _app = cluster.ApplicationBuilder;
    private IReadOnlyCollection<string>? _generatedSecrets;

    /// <summary>What <c>--publish</c> asks for; null without that switch.</summary>
    public PublishRequest? Switch { get; set; }

    public PublishChoices Choices { get; } = new();

    public string Name => cluster.Resource.Name;

    private IEnumerable<RocketMQClusterResource> Clusters => _app.Resources.OfType<RocketMQClusterResource>();

    /// <summary>Its place among the AppHost's clusters, from 0.</summary>
    private int Number => Clusters.TakeWhile(one => one != cluster.Resource).Count();

    public static ClusterPublisher Of(IResourceBuilder<RocketMQClusterResource> cluster) => ClusterBuilder.Of(cluster).Publisher;

    /// <summary>The output folder as the user gave it; null when the cluster is to run.</summary>
    public string? OutputPath()
    {
        if (builder.Runs || _app.ExecutionContext.IsPublishMode) return null;
        builder.DemandSoundSettings();
        if (PublishStep.Publishes(cluster.Resource)) return Switch!.OutputPath;
        throw new RocketMQSettingException($"--publish: the AppHost excludes {Name}, or names an existing cluster for it");
    }

    /// <summary>What <c>--publish</c> writes into the folder.</summary>
    public PublishedCluster ToPublish(FormerFolder folder)
    {
        var request = Switch!.With(Choices.Over(builder.Settings)).Beside(builder.HasOwnPorts ? 0 : Number);
        return Publish(ChooseAccounts(request.Into(folder)));
    }

    /// <summary>What is to be published with the application.</summary>
    /// <param name="environment">Where the application is to run; null when no cluster can run there.</param>
    public PublishRequest BesideApplication(PublishTarget? environment)
    {
        builder.DemandSoundSettings();
        var usual = environment ?? PublishTarget.Compose;
        return PublishRequest.BesideApplication(Choices.Over(builder.Settings), usual, Name, Number * PortBlock.Step);
    }

    /// <summary>Gives the model the accounts that the published cluster has, so that its services get theirs.</summary>
    /// <param name="request">With its folder.</param>
    /// <exception cref="RocketMQSettingException">A setting that may be meant for another cluster would open this one.</exception>
    public PublishRequest ChooseAccounts(PublishRequest request)
    {
        var isCalled = cluster.Resource.Accounts is not null;
        var isClosed = isCalled || (request.Former.Record is { } record && !AccountChoice.IsOpen(record));
        if (isClosed && OpensAllClusters(request))
        {
            throw new RocketMQSettingException(
                $"--accounts false: applies to all clusters, and would open {Name}; set RocketMQ:NAME:Accounts for each one that you mean");
        }

        SetAccounts(AccountChoice.Generates(request, builder.Finished, isCalled));
        return request with { RunsWithAccounts = isCalled };
    }

    /// <summary>For a cluster that this run doesn't publish. Its services still need the accounts of an earlier publish.</summary>
    public void KeepAccounts(FormerFolder folder, DeploymentCache? cache)
    {
        if (folder.Record is { } record && AccountChoice.WereGenerated(record)) SetAccounts(true);
        KeepSecrets(folder, cache);
    }

    /// <summary>Makes the secrets of the folder the values of their parameters. Only the first call has an effect.</summary>
    public IReadOnlyCollection<string> KeepSecrets(FormerFolder folder, DeploymentCache? cache = null) =>
        _generatedSecrets ??= KeptSecrets.Apply(cluster.Resource, _app.Configuration, folder.EditedSecrets, cache);

    /// <param name="request">With its folder.</param>
    public PublishedCluster Publish(PublishRequest request)
    {
        ThrowIfVolumesAreShared(request.Target);
        request = Choices.Describe(request, builder.Settings) with
        {
            GeneratedSecrets = KeepSecrets(request.Former),
            SecretParameters = KeptSecrets.ParametersOf(cluster.Resource),
        };
        var plan = builder.Completed();
        if (plan.Access is { } access)
            plan = plan with { Access = new ListedAccounts(request, Environment.GetEnvironmentVariable).KeepFormer(access) };
        return PublishedCluster.Make(request, plan);
    }

    private bool OpensAllClusters(PublishRequest request)
    {
        var given = request.Given.LastOrDefault(static one => one.Name == ClusterOptions.Accounts.Name);
        var isForAll = given?.Source is SettingSource.Switch or SettingSource.GeneralSection;
        return request.Accounts == false && isForAll && Clusters.Count() > 1;
    }

    private void SetAccounts(bool isOn)
    {
        if (!isOn) cluster.Resource.Accounts?.Remove();
        cluster.Resource.Accounts = isOn ? cluster.Resource.Accounts ?? new ClusterAccounts(cluster) : null;
    }

    private void ThrowIfVolumesAreShared(PublishTarget target)
    {
        if (target == PublishTarget.Hosts) return;
        var option = target == PublishTarget.Compose ? ClusterOptions.ComposeProject : ClusterOptions.KubernetesNamespace;
        if (Given(builder.Settings) is not { } project) return;
        var users = Clusters.Count(one => ProjectOf(one) == project);
        if (users <= 1) return;
        throw new RocketMQSettingException(
            $"--{option.Name} {project}: two clusters would share their volumes; set RocketMQ:{Name}:{option.Key} for each");

        string? ProjectOf(RocketMQClusterResource one)
        {
            var usual = target == PublishTarget.Kubernetes ? one.Name.ToLowerInvariant() : null;
            return Given(ClusterBuilder.Of(one).Settings) ?? usual;
        }

        string? Given(RocketMQSettings settings) =>
            target == PublishTarget.Compose ? settings.ComposeProject : settings.KubernetesNamespace;
    }
}
