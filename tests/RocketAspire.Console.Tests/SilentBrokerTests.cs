using RocketAspire.Console.Cluster;
using RocketAspire.Operations;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Console.Tests;

/// <summary>A request without an answer makes only its own figures unknown.</summary>
public sealed class SilentBrokerTests
{
    [Fact]
    public async Task A_master_stays_up_while_its_runtime_information_is_late()
    {
        await using var apache = await ApacheStub.StartAsync(ApacheStub.V5_3_3);
        var scan = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        apache.BeforeRuntimeInfo = () => scan.Task;
        await using var console = await ConsoleServices.StartAsync(apache.NameServer);
        var first = console.Poller.Current;
        console.Poller.PollNow();
        await Eventually.TrueAsync("the second poll", () => console.Poller.Current.At > first.At);

        var now = console.Poller.Current;
        Assert.Equal(BrokerHealth.Up, now.Groups[0].Master?.Health);
        Assert.Null(now.Groups[0].Master!.PutRate);
        Assert.True(now.AreRatesPartial);
        Assert.Equal("up", ClusterCondition.Of(now).Text);
        Assert.Single(apache.Received, RequestCode.GetBrokerRuntimeInfo);

        scan.SetResult();
        await Eventually.TrueAsync("the late figures", () => console.Poller.Current is { PutRate: 7, AreRatesPartial: false });
    }

    [Fact]
    public async Task A_master_stays_up_when_its_runtime_information_fails()
    {
        await using var apache = await ApacheStub.StartAsync(ApacheStub.V5_3_3);
        apache.BeforeRuntimeInfo = static () => Task.FromException(new IOException("the store is closed"));
        await using var console = await ConsoleServices.StartAsync(apache.NameServer);
        await Eventually.TrueAsync("the refusal", () => console.Poller.Current.Groups[0].Master?.RuntimeProblem is not null);

        var finding = Assert.Single(StatusCheck.Of(console.Poller.Current), static one => !one.IsGood);
        Assert.Equal("broker runs, but its rates and disk usage are unknown:", finding.Text);
    }

    [Fact]
    public async Task An_old_release_is_up_and_its_producers_are_unknown()
    {
        await using var apache = await ApacheStub.StartAsync(ApacheStub.V4_7_0);
        await using var console = await ConsoleServices.StartAsync(apache.NameServer);

        Assert.Equal("up", ClusterCondition.Of(console.Poller.Current).Text);
        Assert.Equal(["broker-a"], console.Poller.Current.UnknownProducers);
        Assert.Empty(apache.Ignored);
    }

    [Theory]
    [InlineData("")]
    [InlineData("behaveLike=5.3")]
    public async Task The_engine_is_told_from_the_release_that_it_imitates(string settings)
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync(settings, "broker-a");

        var setup = await BrokerSetup.ReadAsync(cluster.Connection, cluster.Address(), Ct);

        Assert.True(setup.IsEngine);
    }
}
