using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Pipelines;
using Aspire.Hosting.Publishing;
using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Hosting.Access;

// Aspire marks its pipeline API as experimental, so a later version may change it.
#pragma warning disable ASPIREPIPELINES004

namespace RocketAspire.Hosting.Publishing;

/// <summary>Makes the secrets of an earlier publish the defaults of their parameters, so that running services go on.</summary>
internal static class KeptSecrets
{
    public static void Apply(RocketMQClusterResource cluster, IServiceProvider services)
    {
        if (cluster.Accounts is not { } accounts) return;
        var kept = PublishedSecrets.Read(services.GetRequiredService<IPipelineOutputService>().GetOutputDirectory(cluster));
        foreach (var secret in accounts.Secrets)
        {
            var variable = secret == accounts.NodesSecret ? PublishedSecrets.SecretVariable : ClusterAccounts.VariableOf(secret);
            if (kept.TryGetValue(variable, out var value)) secret.Default = new Kept(value, secret.Default!);
        }
    }

    /// <summary>The manifest gets the rule that generates a secret, never its value.</summary>
    private sealed class Kept(string value, ParameterDefault generated) : ParameterDefault
    {
        public override string GetDefaultValue() => value;

        public override void WriteToManifest(ManifestPublishingContext context) => generated.WriteToManifest(context);
    }
}
