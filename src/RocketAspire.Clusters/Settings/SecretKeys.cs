namespace RocketAspire.Clusters.Settings;

/// <summary>Recognizes the settings whose values no message and no published settings file may show.</summary>
internal static class SecretKeys
{
    private static readonly string[] Words = ["password", "secret", "credential", "accessKey", "initAuthenticationUser"];

    public static bool Has(string key) => Words.Any(word => key.Contains(word, StringComparison.OrdinalIgnoreCase));
}
