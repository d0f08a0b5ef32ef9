using DotNetCore.CAP.Messages;
using RocketAspire.TestSupport;

namespace RocketAspire.Cap.Tests;

/// <summary>A name that can't become a topic fails for the caller, before CAP stores the event.</summary>
public sealed class PublishedNameTests
{
    private const string Name = "tenant:created";

    [Fact]
    public async Task Each_way_to_publish_refuses_the_name_with_advice_and_stores_nothing()
    {
        await using var shop = await Application.StartAsync($"127.0.0.1:{FreePorts.Next()}", null);
        var (events, delay) = (shop.Publisher, TimeSpan.FromHours(1));
        ArgumentException[] refusals =
        [
            await Assert.ThrowsAsync<ArgumentException>(() => events.PublishAsync(Name, 1, cancellationToken: Ct)),
            await Assert.ThrowsAsync<ArgumentException>(() => events.PublishAsync(Name, 1, Callback(null), Ct)),
            await Assert.ThrowsAsync<ArgumentException>(() => events.PublishDelayAsync(delay, Name, 1, cancellationToken: Ct)),
            await Assert.ThrowsAsync<ArgumentException>(() => events.PublishDelayAsync(delay, Name, 1, Callback(null), Ct)),
            Assert.Throws<ArgumentException>(() => events.Publish(Name, 1)),
            Assert.Throws<ArgumentException>(() => events.Publish(Name, 1, Callback(null))),
            Assert.Throws<ArgumentException>(() => events.PublishDelay(delay, Name, 1)),
            Assert.Throws<ArgumentException>(() => events.PublishDelay(delay, Name, 1, Callback(null))),
            await Assert.ThrowsAsync<ArgumentException>(() => events.PublishAsync("order.created", 1, Name, Ct)),
            await Assert.ThrowsAsync<ArgumentException>(() => events.PublishAsync("order.created", 1, Callback(Name), Ct)),
        ];

        Assert.All(refusals, static refusal => Assert.Contains(
            "'tenant:created' could be called 'tenant_created'. Rename the event, or set TopicName",
            refusal.Message,
            StringComparison.Ordinal));
        Assert.Empty(shop.Storage.Published);
    }

    [Fact]
    public async Task The_check_uses_the_prefix_the_function_for_topics_and_the_namespace()
    {
        await using var shop = await Application.StartAsync($"127.0.0.1:{FreePorts.Next()}", static cap =>
        {
            cap.TopicNamePrefix = "eu";
            cap.UseRocketMQ("rocketmq", static options =>
                (options.Namespace, options.TopicName) = ("test", static name => name.Replace('.', '_').Replace(':', '-')));
        });

        // 'test%eu_' takes 8 of a topic's 127 characters.
        var refusal = await Assert.ThrowsAsync<ArgumentException>(
            () => shop.Publisher.PublishAsync(Name.PadRight(120, 'x'), 1, cancellationToken: Ct));
        Assert.Contains("needs the topic 'eu_tenant-createdx", refusal.Message, StringComparison.Ordinal);
        Assert.Contains("longer than 127", refusal.Message, StringComparison.Ordinal);
    }

    private static Dictionary<string, string?> Callback(string? name) => new() { [Headers.CallbackName] = name };
}
