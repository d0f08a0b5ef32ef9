using RocketAspire.Hosting;

namespace My_Shop.App.AppHost;

/// <summary>What the services of this solution get from the AppHost.</summary>
internal static class ServiceExtensions
{
    public static IResourceBuilder<ProjectResource> AddService<TProject>(this IDistributedApplicationBuilder builder, string name)
        where TProject : IProjectMetadata, new() =>
        builder.AddProject<TProject>(name)
            // The services use plain HTTP here, so Aspire needn't ask for a trusted development certificate.
            .WithoutHttpsCertificate()
            // With this setting, the page Trace of the console shows the path of each message.
            .WithEnvironment("Aspire__RocketMQ__Client__EnableMessageTrace", "true");

    /// <summary>A SQLite file in the cluster's data folder, or PostgreSQL if a connection string has the service's name.</summary>
    public static IResourceBuilder<ProjectResource> WithDatabase(
        this IResourceBuilder<ProjectResource> service, IResourceBuilder<RocketMQClusterResource> rocketmq)
    {
        const string Variable = "ConnectionStrings__database";
        var (builder, name) = (service.ApplicationBuilder, service.Resource.Name);
        // A file would be lost with the container of a published service.
        if (builder.ExecutionContext.IsPublishMode)
            return service.WithEnvironment(Variable, builder.AddParameter($"{name}-database", secret: true));

        return service.WithEnvironment(Variable, () =>
            builder.Configuration[$"ConnectionStrings:{name}"] ?? $"Data Source=\"{Path.Combine(rocketmq.Resource.DataPath, name)}.db\"");
    }

    /// <summary>Prints how to place an order when the API is ready.</summary>
    public static IResourceBuilder<ProjectResource> WithNextStep(this IResourceBuilder<ProjectResource> api) =>
        api.OnResourceReady((resource, _, _) => Console.Out.WriteLineAsync(NextStep(resource.GetEndpoint("http").Url)));

    private static string NextStep(string api) => $$"""

        next: place an order in another terminal, with bash or with PowerShell:
                  curl {{api}}/orders -H 'Content-Type: application/json' -d '{"id":1,"item":"lamp"}'
                  Invoke-RestMethod {{api}}/orders -Method Post -ContentType application/json -Body '{"id":1,"item":"lamp"}'
              see its state at {{api}}/orders/1, and its trace in the dashboard; Ctrl+C stops everything

        """;
}
