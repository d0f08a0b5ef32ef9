using RocketAspire.Client;
using RocketAspire.Console.Components.Parts;
using RocketAspire.Operations;
using RocketAspire.TestSupport;

namespace RocketAspire.Console.Tests;

/// <summary>Changes of consumer groups.</summary>
public sealed class GroupChangeTests
{
    [Theory]
    [InlineData("0", false, 0)]
    [InlineData("", false, null)]
    [InlineData("5000", false, 5000)]
    [InlineData("10k", false, null)]
    [InlineData("1.5", false, null)]
    [InlineData(" 2 ", true, 2)]
    [InlineData("1", true, null)]
    public void A_field_refuses_a_number_instead_of_replacing_it(string text, bool isValid, int? changed)
    {
        var input = new NumberInput(opened: 1, min: 1, max: 64) { Text = text };

        Assert.Equal((isValid, changed), (input.IsValid, input.Changed));
    }

    [Fact]
    public async Task A_group_keeps_a_retry_queue()
    {
        await using var cluster = await EmbeddedCluster.StartAsync("broker-a");
        await using var console = await ConsoleServices.StartAsync(cluster.NameServers);
        await console.Groups.Create("billing", new(Retries: 3)).SaveAsync();
        var opened = (await Lookup.GroupAsync(console.Gateway.Context, "billing")).Configs;

        await Assert.ThrowsAsync<OperationException>(console.Groups.Update("billing", opened, new(RetryQueues: 0)).SaveAsync);
        await console.Groups.Update("billing", opened, new(MayConsume: false)).SaveAsync();

        var now = (await Lookup.GroupAsync(console.Gateway.Context, "billing")).Configs["broker-a"];
        Assert.True(now is { RetryQueueNums: 1, RetryMaxTimes: 3, ConsumeEnable: false });
    }

    [Fact]
    public async Task A_client_that_connects_after_the_preview_of_a_deletion_brings_a_warning()
    {
        await using var cluster = await EmbeddedCluster.StartAsync("broker-a");
        await using var console = await ConsoleServices.StartAsync(cluster.NameServers);
        var topic = await cluster.TopicAsync();
        await console.Groups.Create("billing", new()).SaveAsync();
        var deletion = console.Groups.Delete("billing");
        Assert.Empty((await deletion.PreviewAsync()).Warnings);

        await using var consumer = await RocketMQConsumer.StartAsync(
            cluster.Consumer(topic, "billing"), static (_, _) => new ValueTask<ConsumeResult>(ConsumeResult.Success), Ct);
        await Eventually.TrueAsync("the client", async () => await cluster.Admin.Groups.GetConnectionsAsync("billing", Ct) is not null);

        Assert.Contains("will create it again", await deletion.StopAsync(), StringComparison.Ordinal);
        Assert.True(deletion.IsRenewed);
    }
}
