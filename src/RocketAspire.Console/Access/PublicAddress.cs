using System.Net;
using Microsoft.AspNetCore.HttpOverrides;
using IPNetwork = System.Net.IPNetwork;

namespace RocketAspire.Console.Access;

/// <summary>The address under which browsers reach the console behind a reverse proxy.</summary>
/// <param name="Url">The scheme and host that browsers use.</param>
/// <param name="Proxies">The networks whose proxies may tell the address of the browser; this machine always may.</param>
public sealed record PublicAddress(Uri Url, IReadOnlyList<IPNetwork> Proxies)
{
    /// <param name="url">The first switch; null or empty: there is no proxy.</param>
    /// <param name="proxies">The second switch: addresses and networks, separated by commas.</param>
    /// <exception cref="InvalidDataException">The message is one line with the wrong setting.</exception>
    public static PublicAddress? Read(string? url, string? proxies)
    {
        if (string.IsNullOrEmpty(url))
            return string.IsNullOrEmpty(proxies) ? null : throw new InvalidDataException("--proxies: this switch needs --public-url");
        if (!Uri.TryCreate(url, UriKind.Absolute, out var parsed) || parsed is not { Scheme: "https" or "http", PathAndQuery: "/" })
            throw new InvalidDataException($"--public-url: '{url}' is not an address without a path, such as https://rocketmq.example.com");

        var parts = (proxies ?? "").Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        return new(parsed, Array.ConvertAll(parts, NetworkOf));

        static IPNetwork NetworkOf(string text)
        {
            if (IPNetwork.TryParse(text, out var network)) return network;
            if (IPAddress.TryParse(text, out var address)) return new(address, address.GetAddressBytes().Length * 8);
            throw new InvalidDataException($"--proxies: '{text}' is neither an IP address nor a network such as 10.0.0.0/8");
        }
    }

    /// <summary>Whether a browser's header Origin names this address.</summary>
    public bool IsOrigin(string origin) =>
        Uri.TryCreate(origin, UriKind.Absolute, out var from) && (from.Scheme, from.Authority) == (Url.Scheme, Url.Authority);

    /// <summary>
    /// Takes over the browser's address, which the login counts wrong passwords by, and the scheme, which makes cookies secure.
    /// </summary>
    public void Use(IApplicationBuilder app)
    {
        var options = new ForwardedHeadersOptions { ForwardedHeaders = ForwardedHeaders.XForwardedFor | ForwardedHeaders.XForwardedProto };
        foreach (var network in Proxies) options.KnownIPNetworks.Add(network);
        app.UseForwardedHeaders(options);
    }
}
