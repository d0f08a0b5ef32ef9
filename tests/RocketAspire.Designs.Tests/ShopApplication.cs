using System.Net.Http.Json;
using RocketAspire.DesignShop;
using RocketAspire.Hosting;
using RocketAspire.TestSupport;

namespace RocketAspire.Designs.Tests;

/// <summary>One design in an AppHost of its own. <c>RocketMQ__Engine</c> runs it on Apache RocketMQ.</summary>
internal sealed class ShopApplication(IDistributedApplicationTestingBuilder builder, DistributedApplication app) : IAsyncDisposable
{
    public const string MasterSlave = "2m-2s-sync";

    private const int ServicePorts = 10;

    /// <summary>Aspire waits without end for a service that dies before it is healthy.</summary>
    private static readonly TimeSpan StartLimit = TimeSpan.FromMinutes(5);

    /// <summary>Starts above the ports of all clusters on Linux, and below those of outgoing connections.</summary>
    private static int _lastServicePort = 30_000;

    // The builder's own client gives up after 10 s, which is just as long as a send takes to fail.
    private readonly HttpClient _api = new() { BaseAddress = app.GetEndpoint("api", "http") };

    public RocketMQClusterHandle RocketMQ { get; } = app.GetRocketMQ();

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    public static async Task<ShopApplication> StartAsync(Design design, string topology = MasterSlave, params string[] switches)
    {
        var builder = DistributedApplicationTestingBuilder.Create(["--port-offset", "auto", OwnServicePorts(), .. switches]);
        var rocketmq = builder.AddRocketMQ("rocketmq").WithProxy(false).WithConsole(false)
            .WithTopology(design == Design.AsynchronousMasters ? "2m-2s-async" : topology);
        var (orders, parcels) = (rocketmq.AddTopic("orders", "Orders"), rocketmq.AddTopic("parcels", "Parcels"));
        var packers = rocketmq.AddConsumerGroup("packers").WithSubscription(orders);
        var notifiers = rocketmq.AddConsumerGroup("notifiers").WithSubscription(parcels);
        if (design == Design.Ordered) packers.WithOrderedDelivery();
        if (design == Design.Pop) packers.WithPop();
        if (design == Design.GivesUp) packers.WithMaxRetries(0);

        var api = AddService("api", design == Design.SingleProcess ? "both" : "api");
        var worker = design == Design.SingleProcess ? null : AddService("worker", "worker");
        // The API creates the tables. A worker that waits for a slow API would make the check wait too.
        if (design != Design.ApiRestartsSlowly) worker?.WaitFor(api);
        var app = await builder.BuildAsync(Ct);
        using var start = CancellationTokenSource.CreateLinkedTokenSource(Ct);
        start.CancelAfter(StartLimit);
        await app.StartAsync(start.Token);
        return new(builder, app);

        IResourceBuilder<ProjectResource> AddService(string name, string role)
        {
            var service = builder.AddProject<Shop>(name).WithHttpEndpoint().WithHttpHealthCheck("/ready")
                .WithEnvironment("Design", design.ToString()).WithEnvironment("Role", role)
                .WithEnvironment(context => context.EnvironmentVariables["ConnectionStrings__database"] =
                    $"Data Source={Path.Combine(rocketmq.Resource.DataPath, "shop.db")}")
                .WithReference(rocketmq).WaitFor(orders).WaitFor(parcels);
            if (role != "api") service.WithReference(packers).WaitFor(packers);
            if (role != "worker") service.WithReference(notifiers).WaitFor(notifiers);
            return service;
        }
    }

    public async Task<bool> PlaceAsync(int id, CancellationToken token)
    {
        using var response = await _api.PostAsJsonAsync("/orders", new { id }, token);
        return response.IsSuccessStatusCode;
    }

    public bool HasEnded(string resource) => app.ResourceNotifications.TryGetCurrentState(resource, out var current)
        && KnownResourceStates.TerminalStates.Contains(current.Snapshot.State?.Text);

    public Task<int> CountAsync(int id, CancellationToken token) => _api.GetFromJsonAsync<int>($"/effects/{id}", token);

    public Task<RocketMQFailoverReport> CheckAsync(RocketMQFailoverOptions? options = null) =>
        RocketMQ.AssertSurvivesFailoverAsync(PlaceAsync, CountAsync, options, Ct);

    /// <summary>Asserts that the cluster is healthy, and that a new order gets through.</summary>
    public async Task AssertRunsAsync(int id)
    {
        await RocketMQ.WaitUntilHealthyAsync(Ct);
        await app.ResourceNotifications.WaitForResourceHealthyAsync("api", Ct).WaitAsync(RocketMQ.WaitTimeout, Ct);
        await Eventually.TrueAsync("the API accepts an order", () => PlaceAsync(id, Ct));
        await Eventually.TrueAsync("the order has an effect", async () => await CountAsync(id, Ct) > 0);
    }

    public async ValueTask DisposeAsync()
    {
        _api.Dispose();
        await app.DisposeAsync();
        await builder.DisposeAsync();
    }

    /// <summary>
    /// Aspire picks a service's port at random, long before the service binds it. In its default range, the cluster or a service of an
    /// application that starts beside this one can take the port meanwhile.
    /// </summary>
    private static string OwnServicePorts()
    {
        var last = Interlocked.Add(ref _lastServicePort, ServicePorts);
        return $"--ASPIRE_PROXYLESS_ENDPOINT_PORT_RANGE={last - ServicePorts + 1}-{last}";
    }

    private sealed class Shop : IProjectMetadata
    {
        public string ProjectPath => Path.Combine(Checkout.Root, "tests", "RocketAspire.DesignShop", "RocketAspire.DesignShop.csproj");

        public bool SuppressBuild => true;
    }
}
