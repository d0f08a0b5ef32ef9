using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Publishing;
using Microsoft.Extensions.Configuration;
using RocketAspire.Hosting.Access;

namespace RocketAspire.Hosting.Publishing;

/// <summary>Makes the secrets of an earlier publish the values of their parameters, so that running services go on.</summary>
internal static class KeptSecrets
{
    /// <param name="kept">The secrets that the output folder has.</param>
    /// <returns>The variables of the secrets that the user hasn't chosen for this publish.</returns>
    public static IReadOnlyCollection<string> Apply(
        RocketMQClusterResource cluster, ConfigurationManager configuration, IReadOnlyDictionary<string, string> kept)
    {
        List<string> generated = [];
        foreach (var secret in cluster.Accounts?.Secrets ?? [])
        {
            var variable = secret == cluster.Accounts!.NodesSecret ? PublishedSecrets.SecretVariable : ClusterAccounts.VariableOf(secret);
            string[] keys = [$"Parameters:{secret.Name}", $"Parameters:{secret.Name.Replace('-', '_')}"];
            var source = ((IConfigurationRoot)configuration).Providers.LastOrDefault(one => keys.Any(key => one.TryGet(key, out _)));
            // A run stores the secrets that it generates among the user secrets, and each developer has others.
            if (source is not (null or FileConfigurationProvider { Source.Path: "secrets.json" }))
            {
                if (keys.Select(key => source.TryGet(key, out var given) ? given : null)
                    .FirstOrDefault(static one => one is not null) is { } chosen)
                {
                    configuration[keys[0]] = chosen;
                }

                continue;
            }

            generated.Add(variable);
            if (!kept.TryGetValue(variable, out var value)) continue;
            secret.Default = new Kept(value, secret.Default!);
            if (source is not null) configuration[keys[0]] = value;
        }

        return generated;
    }

    /// <summary>The manifest gets the rule that generates a secret, never its value.</summary>
    private sealed class Kept(string value, ParameterDefault generated) : ParameterDefault
    {
        public override string GetDefaultValue() => value;

        public override void WriteToManifest(ManifestPublishingContext context) => generated.WriteToManifest(context);
    }
}
