using System.Diagnostics;
using DotNetCore.CAP;
using OpenTelemetry;
using RocketAspire.Client;
using RocketAspire.Testing;
using RocketAspire.TestSupport;

namespace RocketAspire.Cap.Tests;

/// <summary>No test of this assembly registers a producer or a consumer, so CAP's transport alone must enable the baggage.</summary>
public sealed class BaggageTests
{
    [Fact]
    public async Task A_subscriber_gets_the_OpenTelemetry_baggage_of_the_sender()
    {
        var token = TestContext.Current.CancellationToken;
        using var listener = new ActivityListener
        {
            ShouldListenTo = static source => source.Name == ClientTelemetry.Name,
            Sample = static (ref _) => ActivitySamplingResult.AllDataAndRecorded,
        };
        ActivitySource.AddActivityListener(listener);
        await using var rocketmq = await RocketMQTestServer.StartAsync(cancellationToken: token);
        var plans = new Plans();
        await using var shop = await Application.StartAsync(rocketmq.ConnectionString, null, plans);

        var message = RocketMQMessage.Of("order_created", new Order(1, "lamp"));
        await rocketmq.SendAsync(message with { Properties = new Dictionary<string, string> { ["baggage"] = "plan=gold" } }, token);

        Assert.Equal("gold", await plans.Seen.Task.WaitAsync(Eventually.Limit, token));
    }

    private sealed class Plans : ICapSubscribe
    {
        public TaskCompletionSource<string?> Seen { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        [CapSubscribe("order.created")]
        public void Handle(Order order) => Seen.TrySetResult(Baggage.GetBaggage("plan"));
    }
}
