using System.Net;

namespace RocketAspire.Console.Access;

/// <summary>Finds out whether other machines reach the console, which then needs a login.</summary>
internal static class Exposure
{
    /// <summary>Returns the first address beyond this machine at which the server would listen; null when there is none.</summary>
    /// <param name="urls"><c>--urls</c> or ASPNETCORE_URLS. It wins over HTTP_PORTS, but Kestrel's endpoints win over it.</param>
    public static string? FindUrl(string urls, IConfiguration configuration) => configuration.GetSection("Kestrel:Endpoints").GetChildren()
        .Select(static endpoint => endpoint["Url"]).OfType<string>()
        .Concat(urls.Split(';', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        .FirstOrDefault(static url => !IsLoopback(url));

    /// <summary>One line when strangers could use the console; else null. A read-only console still shows each message.</summary>
    public static string? WhyOpen(ConsoleOptions options) =>
        options.Auth is null && (options.ExposedUrl ?? options.Public?.Url.OriginalString) is { } url
            ? $"other machines can reach {url}, and there is no login; add --auth FILE, or --external-auth if something else protects it"
            : null;

    /// <summary>Reads the host as Kestrel does, which listens on all addresses for each name but localhost.</summary>
    private static bool IsLoopback(string url)
    {
        try
        {
            var host = BindingAddress.Parse(url).Host;
            return host.Equals("localhost", StringComparison.OrdinalIgnoreCase)
                || (IPAddress.TryParse(host, out var address) && IPAddress.IsLoopback(address));
        }
        catch (FormatException)
        {
            return false;
        }
    }
}
