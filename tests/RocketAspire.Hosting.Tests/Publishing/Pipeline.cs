using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using RocketAspire.TestSupport;

namespace RocketAspire.Hosting.Tests.Publishing;

/// <summary>An AppHost whose pipeline runs as Aspire's command line tool runs it, in the test's own process.</summary>
internal static class Pipeline
{
    public static async Task<IReadOnlyList<string>> RunAsync(
        string folder,
        string step,
        string[] args,
        Action<IDistributedApplicationBuilder> compose
    )
    {
        var builder = DistributedApplication.CreateBuilder(["--operation", "publish", "--step", step, "--output-path", folder, .. args]);
        var said = new LineLog(LogLevel.Trace, static (level, text, error) => $"{level}: {text}{(error is null ? "" : " " + error)}")
        {
            // Aspire's channel to its command line tool needs Unix sockets, which Wine lacks.
            SkipsCategory = static name => Wine.IsInUse && name.Contains("Backchannel", StringComparison.Ordinal),
        };
        builder.Services.AddLogging(logging => logging.ClearProviders().AddProvider(said));
        compose(builder);
        await using var app = builder.Build();
        await app.RunAsync(TestContext.Current.CancellationToken);
        return [.. said.Lines];
    }
}
