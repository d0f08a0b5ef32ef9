using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using RocketAspire.Protocol.Input;

namespace RocketAspire.Client;

/// <summary>
/// Parses a connection string into name server addresses. It accepts <c>ip:port;ip:port</c>, the <c>http://host:port</c> form of managed
/// services, and <c>key=value</c> pairs with a <c>NameServers</c> key.
/// </summary>
public static class NameServerList
{
    private const string Scheme = "http://";

    /// <summary>Returns the distinct name server addresses of a connection string, in their original order.</summary>
    /// <exception cref="FormatException">
    /// The string is invalid, or contains credentials or <c>UseTls=true</c>, which a list of addresses would lose.
    /// </exception>
    public static IReadOnlyList<string> Parse(string? connectionString) =>
        TryParse(connectionString, out var addresses, out var problem) ? addresses : throw new FormatException(problem);

    /// <summary>Parses a connection string like <see cref="Parse"/>, but reports an invalid string instead of throwing.</summary>
    /// <param name="addresses">The distinct addresses in their original order, or null if the string is invalid.</param>
    /// <param name="problem">A one-line description of the error, or null if the string is valid.</param>
    /// <returns>True if the string is valid.</returns>
    public static bool TryParse(
        string? connectionString,
        [NotNullWhen(true)] out IReadOnlyList<string>? addresses,
        [NotNullWhen(false)] out string? problem
    )
    {
        addresses = null;
        problem = null;
        var found = new List<string>();
        var known = new HashSet<string>(StringComparer.Ordinal);
        if (connectionString is { Length: > AddressText.MaxLength })
        {
            problem = $"the connection string has {connectionString.Length} characters, and at most {AddressText.MaxLength} are read";
            return false;
        }

        if (ConnectionKeys.AreIn(connectionString))
        {
            if (!ConnectionKeys.TryParse(connectionString, out var values, out problem)) return false;
            if (values.ContainsKey(ConnectionKeys.AccessKey) || values.ContainsKey(ConnectionKeys.SecretKey))
            {
                problem = "the connection string has an account, which would be lost here; pass name servers and credentials separately";
                return false;
            }

            if (ConnectionKeys.IsTrue(values, ConnectionKeys.UseTls))
            {
                problem = "the connection string asks for TLS, which would be lost here; pass name servers and TLS separately";
                return false;
            }

            connectionString = values[ConnectionKeys.NameServers];
        }

        var parts = AddressText.Clean(connectionString ?? "");
        foreach (var part in parts.Split([';', ','], StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            var address = part.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase) ? part[Scheme.Length..].TrimEnd('/') : part;
            problem = Check(address);
            if (problem is not null)
            {
                problem = $"name server '{part}': {problem}; write addresses as 127.0.0.1:9876;127.0.0.1:9877";
                return false;
            }

            if (known.Add(address)) found.Add(address);
        }

        if (found.Count == 0)
        {
            problem = "the connection string names no name server; write addresses as 127.0.0.1:9876;127.0.0.1:9877";
            return false;
        }

        addresses = found;
        return true;
    }

    /// <summary>Separates account and TLS of a connection string with keys from its name servers. Another text stays as it is.</summary>
    internal static (string NameServers, AclCredentials? Account, TlsClient? Tls) Split(string connectionString)
    {
        if (!ConnectionKeys.AreIn(connectionString) || !ConnectionKeys.TryParse(connectionString, out var values, out _))
            return (connectionString, null, null);
        var tls = ConnectionKeys.TlsOf(values);
        return (values.GetValueOrDefault(ConnectionKeys.AccessKey), values.GetValueOrDefault(ConnectionKeys.SecretKey)) switch
        {
            (null, null) => (tls is null ? connectionString : values[ConnectionKeys.NameServers], null, tls),
            ({ Length: > 0 } name, { Length: > 0 } secret) => (values[ConnectionKeys.NameServers], new(name, secret), tls),
            _ => throw new FormatException("the connection string needs both AccessKey and SecretKey, and one is missing"),
        };
    }

    private static string? Check(string address)
    {
        if (address.Contains("://", StringComparison.Ordinal)) return "the only scheme is http://, and TLS is a setting of its own";
        if (address.Contains('/', StringComparison.Ordinal)) return "an address has no path, and address servers aren't supported";
        var colon = address.LastIndexOf(':');
        if (colon < 0) return "the port is missing";
        if (colon == 0) return "the host is missing";
        if (
            !int.TryParse(address.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var port)
            || port is 0 or > ushort.MaxValue
        )
        {
            return $"'{address[(colon + 1)..]}' is not a port (1 to 65535)";
        }
        var host = address.AsSpan(0, colon);
        if (host.IndexOfAny(" \t=@") >= 0) return "the host is not an address";
        // Without brackets, the last group of an IPv6 address can't be distinguished from a port.
        return host.Contains(':') && (host[0] != '[' || host[^1] != ']') ? "an IPv6 address needs brackets, as [::1]:9876" : null;
    }
}
