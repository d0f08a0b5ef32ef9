using Microsoft.AspNetCore.Diagnostics;
using RocketAspire.Console.Access;
using RocketAspire.Console.Cluster;

namespace RocketAspire.Console.Metrics;

internal static class MetricsEndpoint
{
    public const string Path = "/metrics";

    /// <summary>With a login, Prometheus signs each request with the name and password of a user (basic authentication).</summary>
    public static void Map(WebApplication app) => app.MapGet(Path, AnswerAsync).AllowAnonymous();

    private static async Task AnswerAsync(HttpContext context)
    {
        // A program expects no page about a missing login.
        context.Features.Get<IStatusCodePagesFeature>()?.Enabled = false;
        var services = context.RequestServices;
        if (!await services.GetRequiredService<BasicLogin>().AllowsAsync(context).ConfigureAwait(false)) return;
        context.Response.ContentType = MetricsText.ContentType;
        var text = ClusterMetrics.Of(services.GetRequiredService<ClusterList>().Snapshots);
        await context.Response.WriteAsync(text, context.RequestAborted).ConfigureAwait(false);
    }
}
