namespace RocketAspire.Operations;

internal static class SecretSettings
{
    /// <summary>Stands for a secret in each answer.</summary>
    public const string Hidden = "******";

    private static readonly string[] Words =
        ["password", "passwd", "secret", "credential", "accessKey", "initAuthenticationUser", "socksProxy"];

    /// <summary>Headers of an exporter carry its token.</summary>
    public static bool IsSecret(string key) =>
        Words.Any(word => key.Contains(word, StringComparison.OrdinalIgnoreCase))
        || key.EndsWith("ExporterHeader", StringComparison.OrdinalIgnoreCase);

    /// <summary>An empty value stays empty, because it shows that no secret is set.</summary>
    [return: System.Diagnostics.CodeAnalysis.NotNullIfNotNull(nameof(value))]
    public static string? Mask(string key, string? value) => value is not (null or "" or "{}") && IsSecret(key) ? Hidden : value;
}
