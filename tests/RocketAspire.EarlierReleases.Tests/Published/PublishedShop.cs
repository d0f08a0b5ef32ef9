using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Client;
using RocketAspire.Hosting;
using RocketAspire.TestSupport;

namespace RocketAspire.EarlierReleases.Tests.Published;

/// <summary>The AppHost of the published folders. It stands for a user's code, so it stays as it was recorded.</summary>
internal static class PublishedShop
{
    /// <summary>The cluster's name, and so that of its folder in the output.</summary>
    public const string Cluster = "rocketmq";

    private static readonly string[] Accounts = ["nodes", "administrator", "application", "service-shop", "service-warehouse"];

    /// <summary>Switches that give each account a dummy secret.</summary>
    public static string[] Secrets => [.. Accounts.Select(static name => $"--Parameters:{Cluster}-{name}-secret=dummy-of-{name}")];

    /// <summary>Runs the pipeline as <c>aspire publish</c> does.</summary>
    public static async Task PublishAsync(string kind, string output, params string[] switches)
    {
        string[] shape = kind switch
        {
            "hosts" => ["--hosts", "10.0.0.1,10.0.0.2,10.0.0.3"],
            "kubernetes" => ["--topology", "dledger"],
            _ => [],
        };
        var builder = DistributedApplication.CreateBuilder(
            ["--operation", "publish", "--step", "publish", "--output-path", output, "--publish", kind, .. shape, .. switches]);
        var errors = new Errors();
        builder.Services.AddLogging(logging => logging.ClearProviders().AddProvider(errors));

        var cluster = builder.AddRocketMQ(Cluster).WithAuthentication().WithoutAutoCreation();
        var orders = cluster.AddTopic("orders", "Orders").WithQueues(8).WithKind(TopicKind.Fifo);
        var mails = cluster.AddTopic("mails", "Mails");
        var parcels = cluster.AddConsumerGroup("parcels").WithSubscription(orders, "paid").WithOrderedDelivery().WithMaxRetries(5);
        var senders = cluster.AddConsumerGroup("senders").WithSubscription(mails).WithPop();
        builder.AddExecutable("shop", "shop", ".").WithReference(orders).WithReference(mails);
        builder.AddExecutable("warehouse", "warehouse", ".").WithReference(parcels).WithReference(senders);

        await using var app = builder.Build();
        await app.RunAsync(Ct);
        Assert.True(errors.First is null, errors.First);
    }

    /// <summary>The pipeline reports a failed step only in its log.</summary>
    private sealed class Errors : ILoggerProvider, ILogger
    {
        public string? First { get; private set; }

        // Aspire's channel to its command line tool needs a Unix socket, which Wine lacks.
        public ILogger CreateLogger(string categoryName) =>
            Wine.IsInUse && categoryName.Contains("Backchannel", StringComparison.Ordinal) ? NullLogger.Instance : this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Error;

        public void Log<TState>(LogLevel level, EventId id, TState state, Exception? exception, Func<TState, Exception?, string> format)
        {
            if (IsEnabled(level)) First ??= $"{format(state, exception)} {exception}";
        }

        public void Dispose()
        {
        }
    }
}
