using System.Net.Http.Json;
using RocketAspire.FailoverCheck.Service;
using RocketAspire.Hosting;
using RocketAspire.TestSupport;

namespace RocketAspire.AppHost.Tests;

/// <summary>One design in an AppHost of its own. <c>RocketMQ__Engine</c> runs it on Apache RocketMQ.</summary>
internal sealed class ShopApplication(IDistributedApplicationTestingBuilder builder, DistributedApplication app) : IAsyncDisposable
{
    /// <summary>Aspire waits without end for a service that dies before it is healthy.</summary>
    private static readonly TimeSpan StartLimit = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan RetriesLimit = TimeSpan.FromMinutes(3);

    // The builder's own client gives up after 10 s, which is just as long as a send takes to fail.
    private readonly HttpClient _api = new() { BaseAddress = app.GetEndpoint("api", "http") };

    public RocketMQClusterHandle RocketMQ { get; } = app.GetRocketMQ();

    /// <summary>The port that Aspire has picked for the API's process. Requests reach it through a proxy.</summary>
    public int Port => app.ResourceNotifications.TryGetCurrentState("api", out var api)
        ? new Uri(api.Snapshot.EnvironmentVariables.Single(static variable => variable.Name == "ASPNETCORE_URLS").Value!).Port
        : throw new InvalidOperationException("the API has no state");

    /// <summary>The smallest cluster to which each round applies.</summary>
    public static IResourceBuilder<RocketMQClusterResource> MasterAndSlave(IResourceBuilder<RocketMQClusterResource> cluster) =>
        cluster.WithNameServers(1).WithMasterSlave(groups: 1, slavesPerMaster: 1, Replication.Sync);

    public static async Task<ShopApplication> StartAsync(
        Design design, Func<IResourceBuilder<RocketMQClusterResource>, IResourceBuilder<RocketMQClusterResource>> shape,
        params string[] switches)
    {
        var builder = DistributedApplicationTestingBuilder.Create(["--port-offset", "auto", .. switches]);
        var rocketmq = shape(builder.AddRocketMQ("rocketmq").WithProxy(false).WithConsole(false).WithoutAutoCreation());
        var (orders, parcels) = (rocketmq.AddTopic("orders", "Orders"), rocketmq.AddTopic("parcels", "Parcels"));
        var (packers, notifiers) = (rocketmq.AddConsumerGroup("packers"), rocketmq.AddConsumerGroup("notifiers"));
        var hasOneTopic = design == Design.CoarseKeyInOneTopic;
        packers.WithSubscription(orders, hasOneTopic ? "placed" : "*");
        notifiers.WithSubscription(hasOneTopic ? orders : parcels, hasOneTopic ? "packed" : "*");
        if (design == Design.Ordered) packers.WithOrderedDelivery();
        if (design == Design.Pop) packers.WithPop();
        if (design == Design.GivesUp) packers.WithMaxRetries(0);

        var (ofApi, workers) = RolesOf(design);
        IResourceBuilder<RocketMQConsumerGroupResource>[] groups = [packers, notifiers];
        var api = AddService("api", ofApi);
        if (design == Design.RefersToUnusedGroup) api.WithReference(rocketmq.AddConsumerGroup("unused").WithSubscription(orders));
        foreach (var (name, roles) in workers)
        {
            var worker = AddService(name, roles);
            if (name == "notifier") worker.WithReference(api);
            // The API creates the tables. A worker that waits for a slow API would make the check wait too.
            if (design != Design.ApiRestartsSlowly) worker.WaitFor(api);
        }

        var app = await builder.BuildAsync(Ct);
        using var start = CancellationTokenSource.CreateLinkedTokenSource(Ct);
        start.CancelAfter(StartLimit);
        await app.StartAsync(start.Token);
        return new(builder, app);

        IResourceBuilder<ProjectResource> AddService(string name, string roles)
        {
            var service = builder.AddProject<Shop>(name).WithHttpEndpoint().WithHttpHealthCheck("/ready")
                .WithEnvironment("Design", design.ToString()).WithEnvironment("Roles", roles)
                .WithEnvironment(context => context.EnvironmentVariables["ConnectionStrings__database"] =
                    $"Data Source={Path.Combine(rocketmq.Resource.DataPath, "shop.db")}")
                .WithReference(rocketmq).WaitFor(rocketmq);
            foreach (var group in groups.Where(group => roles.Contains(group.Resource.Name, StringComparison.Ordinal)))
                service.WithReference(group);
            return service;
        }
    }

    public async Task<bool> PlaceAsync(int id, CancellationToken token)
    {
        using var response = await _api.PostAsJsonAsync("/orders", new { id }, token);
        return response.IsSuccessStatusCode;
    }

    public async Task<string> NameServersAsync() => (await app.GetConnectionStringAsync("rocketmq", Ct))!;

    public bool HasEnded(string resource) => app.ResourceNotifications.TryGetCurrentState(resource, out var current)
        && KnownResourceStates.TerminalStates.Contains(current.Snapshot.State?.Text);

    public Task<int> CountAsync(int id, CancellationToken token) => _api.GetFromJsonAsync<int>($"/effects/{id}", token);

    /// <summary>The check waits for a lost order until the end of <c>EffectTimeout</c>, so this one is shorter than the default.</summary>
    public static RocketMQFailoverOptions ExpectingLoss(FailoverRounds round) =>
        new() { Rounds = round, EffectTimeout = TimeSpan.FromSeconds(20) };

    public Task<RocketMQFailoverReport> CheckAsync(RocketMQFailoverOptions? options = null) =>
        RocketMQ.AssertSurvivesFailoverAsync(PlaceAsync, CountAsync, options, Ct);

    /// <summary>Asserts that the cluster is healthy, and that a new order gets through.</summary>
    public async Task AssertRunsAsync(int id)
    {
        await RocketMQ.WaitUntilHealthyAsync(Ct);
        foreach (var service in builder.Resources.OfType<ProjectResource>())
            await app.ResourceNotifications.WaitForResourceHealthyAsync(service.Name, Ct).WaitAsync(StartLimit, Ct);
        await Eventually.TrueAsync("the API accepts an order", () => PlaceAsync(id, Ct), RocketMQ.WaitTimeout);
        await Eventually.TrueAsync("the order has an effect", async () => await CountAsync(id, Ct) > 0, RocketMQ.WaitTimeout);
    }

    /// <summary>Asserts that an order which the check has reported as lost wasn't only late.</summary>
    public async Task AssertStaysLostAsync(RocketMQFailoverException failure)
    {
        await AssertRunsAsync(id: 1);
        await RocketMQ.WaitUntilConsumedAsync("Orders", "packers", RetriesLimit, Ct);
        await RocketMQ.WaitUntilConsumedAsync("Parcels", "notifiers", RetriesLimit, Ct);
        Assert.Contains(0, await Task.WhenAll(failure.LostIds.Select(id => CountAsync(id, Ct))));
    }

    public async ValueTask DisposeAsync()
    {
        _api.Dispose();
        await app.DisposeAsync();
        await builder.DisposeAsync();
    }

    /// <summary>Most designs have all roles in one process, which starts sooner.</summary>
    private static (string OfApi, (string Name, string Roles)[] Workers) RolesOf(Design design) => design switch
    {
        Design.CallsApi or Design.HidesFailedCall => ("api", [("worker", "packers"), ("notifier", "notifiers")]),
        Design.Outbox or Design.WorkerRestartsSlowly or Design.ApiRestartsSlowly or Design.SavesByTimer or Design.CoarseKey
            or Design.CoarseKeyInOneTopic or Design.RelaysWithLease or Design.RelaysWithNewId => ("api notifiers", [("worker", "packers")]),
        _ => ("api packers notifiers", []),
    };

    private sealed class Shop : IProjectMetadata
    {
        private const string Name = "RocketAspire.FailoverCheck.Service";

        public string ProjectPath => Path.Combine(Checkout.Root, "tests", Name, Name + ".csproj");

        public bool SuppressBuild => true;
    }
}
