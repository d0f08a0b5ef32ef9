using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Testing;
using Microsoft.Extensions.DependencyInjection;

namespace RocketAspire.TestSupport.AppHosts;

public static class Applications
{
    public static async Task<DistributedApplication> StartAsync(this IDistributedApplicationTestingBuilder builder, CancellationToken ct)
    {
        var app = await builder.BuildAsync(ct);
        await app.StartAsync(ct);
        return app;
    }

    /// <summary>Waits until a line of the resource's log contains the text.</summary>
    /// <returns>The log so far.</returns>
    public static async Task<List<string>> LogsAsync(this DistributedApplication app, IResource resource, string text, CancellationToken ct)
    {
        List<string> lines = [];
        await foreach (var batch in app.Services.GetRequiredService<ResourceLoggerService>().WatchAsync(resource).WithCancellation(ct))
        {
            lines.AddRange(batch.Select(static line => line.Content));
            if (lines.Exists(line => line.Contains(text, StringComparison.Ordinal))) return lines;
        }

        throw new InvalidOperationException($"the log of {resource.Name} has ended without '{text}':\n{string.Join('\n', lines)}");
    }
}
