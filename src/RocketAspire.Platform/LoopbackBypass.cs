using System.Net;

namespace RocketAspire.Platform;

/// <summary>
/// Keeps HTTP requests for this machine away from an HTTP proxy, which can't reach this machine's loopback. Other requests still use it.
/// </summary>
/// <remarks>
/// .NET sends requests for loopback to the proxy too, including Aspire's calls to its control plane. When a proxy script of Windows names
/// several proxies, the wrapper uses only the first.
/// </remarks>
internal static class LoopbackBypass
{
    private static readonly string[] ProxyVariables =
        ["http_proxy", "HTTP_PROXY", "https_proxy", "HTTPS_PROXY", "all_proxy", "ALL_PROXY", "grpc_proxy"];

    /// <summary>Only the forms that clients in all languages can parse, so no ranges and no brackets.</summary>
    private static readonly string[] Hosts = ["localhost", ".localhost", "127.0.0.1", "::1"];

    /// <summary>Affects this process and the processes that it starts afterwards. A second call changes nothing.</summary>
    public static void Apply()
    {
        foreach (var (name, value) in Variables(Environment.GetEnvironmentVariable)) Environment.SetEnvironmentVariable(name, value);
        // .NET may have read the variables already, and the system proxy of Windows and macOS ignores them.
        HttpClient.DefaultProxy = Around(HttpClient.DefaultProxy);
    }

    /// <summary>Returns the variables to set, in both spellings, because programs differ in which one they prefer.</summary>
    internal static (string Name, string Value)[] Variables(Func<string, string?> read)
    {
        // With no_proxy alone, Python would stop using the system proxy.
        if (ProxyVariables.All(name => string.IsNullOrEmpty(read(name)))) return [];
        var (lower, upper) = (read("no_proxy"), read("NO_PROXY"));
        return [("no_proxy", WithLoopback(lower, upper)), ("NO_PROXY", WithLoopback(upper, lower))];
    }

    internal static IWebProxy Around(IWebProxy proxy) => proxy as RemoteOnlyProxy ?? new RemoteOnlyProxy(proxy);

    private static string WithLoopback(string? list, string? fallback)
    {
        var given = string.IsNullOrEmpty(list) ? fallback ?? "" : list;
        var hosts = given.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        // For curl and others, a star means all hosts only when it stands alone.
        return hosts is ["*"] ? given : string.Join(',', hosts.Union(Hosts, StringComparer.Ordinal));
    }

    private sealed class RemoteOnlyProxy(IWebProxy inner) : IWebProxy
    {
        public ICredentials? Credentials
        {
            get => inner.Credentials;
            set => inner.Credentials = value;
        }

        public Uri? GetProxy(Uri destination) => IsLocal(destination) ? null : inner.GetProxy(destination);

        public bool IsBypassed(Uri host) => IsLocal(host) || inner.IsBypassed(host);

        private static bool IsLocal(Uri address) => address.IsLoopback || address.Host.EndsWith(".localhost", StringComparison.Ordinal);
    }
}
