using System.Net;

namespace RocketAspire.Console.Access;

/// <summary>Refuses requests that pages of other sites send to the console through the user's browser.</summary>
internal static class CrossSiteGuard
{
    /// <param name="behind">The address of the reverse proxy in front of the console; null: there is none.</param>
    public static Func<HttpContext, RequestDelegate, Task> Create(string url, PublicAddress? behind = null)
    {
        var own = Uri.TryCreate(url, UriKind.Absolute, out var uri) ? uri.Host : "localhost";
        return (context, next) =>
        {
            var request = context.Request;
            // DNS rebinding: another site's host name may resolve to this machine, but it is neither an IP address nor this machine's name.
            var isOurs =
                IsOwnName(request.Host.Host, own) || request.Host.Host.Equals(behind?.Url.Host, StringComparison.OrdinalIgnoreCase);
            // Browsers name the origin of scripts, forms and web sockets; they let each site open web sockets to any host.
            // A proxy may replace the host, but passes the origin on.
            var isSame =
                request.Headers.Origin is not [{ Length: > 0 } origin] || IsSame(origin, request) || behind?.IsOrigin(origin) == true;
            if (isOurs && (isSame || (HttpMethods.IsGet(request.Method) && !context.WebSockets.IsWebSocketRequest))) return next(context);
            context.Response.StatusCode = isOurs ? StatusCodes.Status403Forbidden : StatusCodes.Status400BadRequest;
            return Task.CompletedTask;
        };
    }

    private static bool IsOwnName(string host, string own) =>
        host is "localhost"
        || host.Equals(own, StringComparison.OrdinalIgnoreCase)
        || host.Equals(Environment.MachineName, StringComparison.OrdinalIgnoreCase)
        || IPAddress.TryParse(host.Trim('[', ']'), out _);

    private static bool IsSame(string origin, HttpRequest request) =>
        Uri.TryCreate(origin, UriKind.Absolute, out var from)
        && from.Authority.Equals(request.Host.Value, StringComparison.OrdinalIgnoreCase);
}
