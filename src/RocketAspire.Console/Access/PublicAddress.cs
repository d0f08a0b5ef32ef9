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
    /// <param name="problem">One line with the wrong setting; null when both are valid.</param>
    public static PublicAddress? Read(string? url, string? proxies, out string? problem)
    {
        problem = null;
        if (string.IsNullOrEmpty(url))
        {
            if (!string.IsNullOrEmpty(proxies)) problem = "--proxies: this switch needs --public-url";
            return null;
        }

        if (
            !Uri.TryCreate(url, UriKind.Absolute, out var parsed)
            || (parsed.Scheme != Uri.UriSchemeHttps && parsed.Scheme != Uri.UriSchemeHttp)
            || parsed.PathAndQuery != "/"
        )
        {
            problem = $"--public-url: '{url}' is not an address without a path, such as https://rocketmq.example.com";
            return null;
        }

        var networks = new List<IPNetwork>();
        foreach (var part in (proxies ?? "").Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            if (IPNetwork.TryParse(part, out var network))
            {
                networks.Add(network);
            }
            else if (IPAddress.TryParse(part, out var address))
            {
                networks.Add(new IPNetwork(address, address.GetAddressBytes().Length * 8));
            }
            else
            {
                problem = $"--proxies: '{part}' is neither an IP address nor a network such as 10.0.0.0/8";
                return null;
            }
        }

        return new(parsed, networks);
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
