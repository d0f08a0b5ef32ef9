using System.Text.RegularExpressions;
using RocketAspire.Client;

namespace RocketAspire.Operations;

internal static partial class TlsTrust
{
    public const string Advice = "give the root of a certificate that names the node with --trust FILE, or skip the check with --trust-any";

    /// <param name="roots">A PEM file; null: the system's roots.</param>
    /// <param name="trustsAny">Skips the check. Beside a file of roots it skips only the name, for nodes whose addresses change.</param>
    public static TlsClient Of(string? roots, bool trustsAny) =>
        !trustsAny ? TlsClient.CheckingName(roots)
        : roots is null ? TlsClient.TrustingAll
        : TlsClient.CheckingRoots(roots);

    /// <summary>Whether a failure's text says that a node's certificate was refused.</summary>
    public static bool IsRefusal(string failure) => failure.Contains("TLS: the certificate ", StringComparison.Ordinal);

    /// <summary>Replaces the client's advice about a refused certificate, which names a service's settings. Other texts stay.</summary>
    public static string Explain(string failure) => IsRefusal(failure) && !failure.Contains(Advice, StringComparison.Ordinal)
        ? $"{WithoutAdvice(failure)}; {Advice}"
        : failure;

    public static string WithoutAdvice(string failure) => ForServices().Replace(failure, "").TrimEnd('.', ' ');

    [GeneratedRegex(": add it as an alternative name.*?TlsCheckName to false")]
    private static partial Regex ForServices();
}
