using System.Collections.Concurrent;
using DotNetCore.CAP;
using Microsoft.Extensions.Hosting;
using RocketAspire.Cap;
using RocketAspire.Client;
using RocketAspire.Scenarios.Tests.Harness;
using RocketAspire.TestSupport;
using static RocketAspire.Scenarios.Tests.Harness.Clients;

namespace RocketAspire.Scenarios.Tests.Applications;

/// <summary>Applications with CAP. Each scenario has its own prefix of names, and so its own topic.</summary>
internal static class CapScenarios
{
    private const string Name = "order.created";

    [Scenario]
    public static async Task<string> CAP_delivers_concurrent_events_with_their_headers(Scenario scenario)
    {
        var shop = new Shop(scenario);
        if (!scenario.IsDirect) await shop.CreateAsync(queues: 8, type: null);
        var publisher = await shop.StartAsync();
        await shop.SubscribedAsync();
        await Task.WhenAll(Enumerable.Range(0, 60).Select(i =>
            publisher.PublishAsync(Name, i, new Dictionary<string, string?> { ["shop"] = $"北 {i}", ["empty"] = "" }, scenario.Ct)));
        var events = await shop.EventsAsync(60);
        Assert.Equal(Enumerable.Range(0, 60), events.Select(static one => one.Number).Order());
        Assert.All(events, static one => Assert.Equal(($"北 {one.Number}", ""), (one.Headers["shop"], one.Headers["empty"])));
        Assert.Equal(60, events.DistinctBy(static one => one.Headers["cap-msg-id"]).Count());
        return $"60 events in {(await scenario.Admin.Topics.GetStatusAsync(shop.Topic, scenario.Ct)).Count} queues";
    }

    [Scenario]
    public static async Task<string> CAP_creates_a_topic_with_the_names_and_options_of_the_application(Scenario scenario)
    {
        var (topic, group) = (Scenario.NewName(), await scenario.GroupAsync());
        if (!scenario.IsDirect) await scenario.TopicAsync(queues: 2, name: topic, everywhere: true);
        var shop = new Shop(scenario);
        var publisher = await shop.StartAsync(options =>
        {
            (options.CreateTopics, options.QueuesPerBroker) = (scenario.IsDirect, 2);
            (options.TopicName, options.GroupName) = (_ => topic, (_, _) => group);
            options.CustomHeadersBuilder = static (message, _) => [new("packed", $"{message.Record.Body.Length < message.Body.Length}")];
            options.ConfigureProducer = static producer => producer with { SendTimeout = Scenario.Limit, CompressFromBytes = int.MaxValue };
            options.ConfigureConsumer = static consumer => consumer with { PersistInterval = TimeSpan.FromMilliseconds(500) };
        });
        await publisher.PublishAsync(Name, 1, cancellationToken: scenario.Ct);
        Assert.Equal("False", Assert.Single(await shop.EventsAsync(1)).Headers["packed"]);
        await scenario.CaughtUpAsync(group, topic);
        return $"{(await scenario.Admin.GetRouteAsync(topic, scenario.Ct))!.QueueDatas[0].WriteQueueNums} queues per broker";
    }

    [Scenario]
    public static async Task CAP_keeps_the_order_of_a_key_across_a_restart(Scenario scenario)
    {
        var shop = new Shop(scenario);
        await shop.CreateAsync(queues: 2, type: "FIFO");
        var publisher = await new Shop(scenario, shop.Prefix).StartAsync(subscribes: false);
        for (var i = 0; i < 60; i++) await publisher.PublishAsync(Name, i, Keyed(), scenario.Ct);
        await scenario.StoredAsync(shop.Topic, 60);
        shop.Pause = TimeSpan.FromMilliseconds(20);
        await shop.StartAsync();
        await shop.EventsAsync(5);
        await shop.StopAsync();
        shop.Pause = TimeSpan.Zero;
        await shop.StartAsync();
        await scenario.UntilAsync("the last event", () => shop.Events.Any(static one => one.Number == 59));

        // CAP runs an event that it stored during the shutdown only minutes after the restart, so the subscriber may miss one here.
        var handled = shop.Events.Select(static one => one.Number).Distinct().ToList();
        Assert.Equal(handled.Order(), handled);
        Assert.Equal(Enumerable.Range(0, 60), shop.Stored.Distinct());
        await scenario.StoredAsync($"%RETRY%{shop.Group}", 0);
    }

    [Scenario]
    public static async Task CAP_keeps_the_events_of_a_key_in_one_queue_of_a_normal_topic(Scenario scenario)
    {
        var shop = new Shop(scenario);
        await shop.CreateAsync(queues: 4, type: null);
        var publisher = await shop.StartAsync();
        for (var i = 0; i < 10; i++) await publisher.PublishAsync(Name, i, Keyed(), scenario.Ct);
        Assert.Equal(Enumerable.Range(0, 10), (await shop.EventsAsync(10)).Select(static one => one.Number));
        Assert.Single(await scenario.Admin.Topics.GetStatusAsync(shop.Topic, scenario.Ct), static queue => queue.Value.MaxOffset > 0);
    }

    [Scenario]
    public static async Task CAP_refuses_a_name_that_no_topic_can_have(Scenario scenario)
    {
        var publisher = await new Shop(scenario).StartAsync(subscribes: false);
        var error = await Assert.ThrowsAnyAsync<Exception>(
            () => publisher.PublishAsync("tenant:created", 1, cancellationToken: scenario.Ct));
        Assert.Contains("tenant:created", error.Message, StringComparison.Ordinal);
    }

    private static Dictionary<string, string?> Keyed() => new() { [RocketMQCapHeaders.ShardingKey] = "key" };

    internal sealed class Subscriber(Shop shop) : ICapSubscribe
    {
        [CapSubscribe(Name)]
        public Task HandleAsync(int number, [FromCap] CapHeader headers)
        {
            shop.Events.Enqueue((number, headers));
            return Task.Delay(shop.Pause);
        }
    }

    internal sealed class Shop(Scenario scenario, string? prefix = null)
    {
        private Service? _service;

        public string Prefix { get; } = prefix ?? Scenario.NewName();

        public string Topic => $"{Prefix}_order_created";

        public ConcurrentQueue<(int Number, CapHeader Headers)> Events { get; } = [];

        /// <summary>The events in the order in which the transport passed them to CAP.</summary>
        public ConcurrentQueue<int> Stored { get; } = [];

        /// <summary>How long the subscriber works on an event.</summary>
        public TimeSpan Pause { get; set; }

        public string Group => $"shop_v1-{Topic}";

        public async Task CreateAsync(int queues, string? type)
        {
            await scenario.TopicAsync(queues, type: type, everywhere: true, name: Topic);
            await scenario.GroupAsync(name: Group);
        }

        public async Task<ICapPublisher> StartAsync(Action<RocketMQCapOptions>? configure = null, bool subscribes = true)
        {
            _service = await Service.StartAsync(scenario, builder =>
            {
                if (subscribes) builder.Services.AddSingleton(_ => new Subscriber(this));
                builder.Services.AddCap(cap =>
                {
                    (cap.DefaultGroupName, cap.TopicNamePrefix) = ("shop", Prefix);
                    cap.RegisterExtension(new MemoryStorage());
                    cap.UseRocketMQ(Service.Connection, options =>
                    {
                        options.CustomHeadersBuilder = Note;
                        options.ConfigureProducer = static producer => producer with { SendTimeout = Scenario.Limit };
                        configure?.Invoke(options);
                    });
                });
            });

            // CAP starts in the background.
            await ((BackgroundService)_service.Services.GetRequiredService<IBootstrapper>()).ExecuteTask!.WaitAsync(scenario.Ct);
            return _service.Services.GetRequiredService<ICapPublisher>();
        }

        public Task SubscribedAsync() =>
            scenario.UntilAsync("CAP's topic", async () => (await scenario.Admin.GetRouteAsync(Topic, scenario.Ct))?.QueueDatas.Count
                == scenario.Cluster.Masters.Count);

        public ValueTask StopAsync() => _service!.DisposeAsync();

        public async Task<List<(int Number, CapHeader Headers)>> EventsAsync(int count)
        {
            await scenario.UntilAsync($"{count} events", () => Events.DistinctBy(static one => one.Number).Count() >= count);
            return [.. Events.DistinctBy(static one => one.Number)];
        }

        private IEnumerable<KeyValuePair<string, string?>> Note(RocketMQReceivedMessage message, IServiceProvider services)
        {
            Stored.Enqueue(message.Number());
            return [];
        }
    }
}
