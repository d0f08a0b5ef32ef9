using System.Collections.Concurrent;
using Microsoft.Extensions.Hosting;
using OpenTelemetry;
using RocketAspire.Client.Tests.Contract;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests.Integration;

public sealed class BaggageTests
{
    [Fact]
    public async Task Concurrent_handlers_keep_their_own_baggage_also_when_the_program_had_some_before_its_start()
    {
        Baggage.SetBaggage("tenant", "none");
        await using var shop = await Shop.OpenAsync();
        var seen = new ConcurrentDictionary<int, string?>();
        await shop.StartAsync(static builder => builder.AddRocketMQConsumer<Handler<Paid>, Paid>("rocketmq", "shop"), async (received, _) =>
        {
            await Eventually.TrueAsync("both handlers", () => shop.Begun.Count == 2);
            seen[received.OrderNumber] = Baggage.GetBaggage("tenant");
            await Eventually.TrueAsync("both readings", () => seen.Count == 2);
        });
        foreach (var number in (int[])[1, 2])
        {
            var properties = new Dictionary<string, string> { ["baggage"] = $"broken, tenant = t{number};more" };
            await shop.Producer.SendAsync(
                shop.Producer.CreateMessage(new Paid(number)) with { Properties = properties }, Ct);
        }

        await shop.DoneAsync(new Paid(1), new Paid(2));
        Assert.Equal(("t1", "t2"), (seen[1], seen[2]));
    }
}
