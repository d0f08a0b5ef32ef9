using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Publishing;
using Microsoft.Extensions.Configuration;
using RocketAspire.Hosting.Access;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Accounts;

namespace RocketAspire.Hosting.Publishing;

/// <summary>Makes the secrets of an earlier publish the values of their parameters, so that running services go on.</summary>
internal static class KeptSecrets
{
    /// <param name="kept">The secrets that the output folder has.</param>
    /// <returns>The variables of the secrets that the user hasn't chosen for this publish.</returns>
    public static IReadOnlyCollection<string> Apply(
        RocketMQClusterResource cluster, IConfigurationRoot configuration, IReadOnlyDictionary<string, string> kept, DeploymentCache? cache)
    {
        // A run stores the secrets that it generates among the user secrets, and a deployment in its cache. Each developer has others.
        var choices = configuration.Providers
            .Where(source => source is not FileConfigurationProvider { Source.Path: "secrets.json" } && cache?.Is(source) != true)
            .ToList();
        List<string> generated = [];
        if (cluster.Accounts is null) return generated;
        foreach (var (account, secret) in cluster.Accounts.Secrets)
        {
            if (ParameterKeys.LastValue(choices, secret.Name) is { } chosen)
            {
                configuration[ParameterKeys.Of(secret.Name)] = chosen;
                continue;
            }

            var variable = VariableOf(cluster, secret);
            generated.Add(variable);
            // The tool, or a cluster of another name, has written the secret into another variable.
            if ((kept.GetValueOrDefault(variable) ?? AccountSecrets.Find(kept, account)) is not { } value) continue;
            secret.Default = new Kept(value, secret.Default!);
            var isOverridden = ParameterKeys.LastValue(configuration.Providers, secret.Name) is not null;
            if (isOverridden) configuration[ParameterKeys.Of(secret.Name)] = value;
        }

        return generated;
    }

    /// <summary>For the name of each secret in the published file, the environment variable that sets its parameter.</summary>
    public static Dictionary<string, string> ParametersOf(RocketMQClusterResource cluster) => (cluster.Accounts?.Secrets.Values ?? [])
        .DistinctBy(secret => VariableOf(cluster, secret))
        .ToDictionary(secret => VariableOf(cluster, secret), static secret => "Parameters__" + secret.Name.Replace('-', '_'));

    /// <summary>The secret's name in the published file.</summary>
    public static string VariableOf(RocketMQClusterResource cluster, ParameterResource secret) =>
        secret == cluster.Accounts!.NodesSecret ? PublishedSecrets.SecretVariable : ClusterAccounts.VariableOf(secret);

    /// <summary>The manifest gets the rule that generates a secret, never its value.</summary>
    private sealed class Kept(string value, ParameterDefault generated) : ParameterDefault
    {
        public override string GetDefaultValue() => value;

        public override void WriteToManifest(ManifestPublishingContext context) => generated.WriteToManifest(context);
    }
}
