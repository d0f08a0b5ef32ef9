namespace RocketAspire.Console.Cluster;

/// <summary>
/// Addresses of clusters: <c>/clusters/NAME/topics</c> is the page <c>/topics</c> of a cluster. The part in front becomes the base of the
/// page, so pages link to each other without naming the cluster.
/// </summary>
/// <remarks>
/// A page needn't know that there are several clusters, and a link can't change the cluster by mistake. An address without that part means
/// the cluster of <c>--namesrv</c>, called default, or else the first one in the settings file.
/// </remarks>
internal static class ClusterAddress
{
    public const string Prefix = "/clusters";

    public static string Of(string cluster) => $"{Prefix}/{Uri.EscapeDataString(cluster)}/";

    public static void UseClusterAddresses(this WebApplication app)
    {
        app.Use(static (context, next) =>
        {
            var request = context.Request;
            request.Path.StartsWithSegments(Prefix, out var rest);
            if (rest.Value is not ['/', .. { Length: > 0 } named]) return next(context);
            var end = named.IndexOf('/', StringComparison.Ordinal);
            if (end < 0)
            {
                // Links of a page are relative to the last slash. Unknown names too: a visitor without a login can't learn which exist.
                context.Response.Redirect(request.PathBase + Of(named) + request.QueryString);
                return Task.CompletedTask;
            }

            var (name, services) = (named[..end], context.RequestServices);
            if (services.GetRequiredService<ClusterList>().Find(name) is null) return next(context);
            services.GetRequiredService<ClusterChoice>().Choose(name);
            request.PathBase = request.PathBase.Add($"{Prefix}/{name}");
            request.Path = named[end..];
            return next(context);
        });
    }

    public static IServiceCollection AddClusters(this IServiceCollection services) => services
        .AddSingleton<ClusterList>()
        .AddHostedService(static provider => provider.GetRequiredService<ClusterList>())
        .AddScoped<ClusterChoice>()
        .AddScoped<ConnectionActions>()
        // These types are not disposable, because the end of a request would dispose them.
        .AddScoped(static provider => provider.GetRequiredService<ClusterChoice>().Cluster.Gateway)
        .AddScoped(static provider => provider.GetRequiredService<ClusterChoice>().Cluster.Poller)
        .AddScoped(static provider => provider.GetRequiredService<ClusterChoice>().Cluster.History);
}
