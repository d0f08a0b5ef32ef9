using RocketAspire.Client;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Broker.Tests.Releases;

public sealed class ReleaseSettingsTests
{
    [Fact]
    public void A_wrong_release_is_refused_with_the_allowed_ones()
    {
        BrokerSettings.Read(PropertiesFile.Parse("behaveLike=5.1"), out var problems);

        var problem = Assert.Single(problems);
        Assert.Equal((ConfSeverity.Error, "line 1: behaveLike: '5.1' is not 4.9 or 5.3 or 5.5"), (problem.Severity, problem.ToString()));
    }

    [Theory]
    [InlineData(null, "", 30)]
    [InlineData("4.9", "", 60)]
    [InlineData("5.3", "", 30)]
    [InlineData("4.9", "transactionCheckInterval=2000", 2)]
    public void A_setting_of_the_file_wins_over_the_default_of_the_release(string? release, string setting, int seconds) =>
        Assert.Equal(TimeSpan.FromSeconds(seconds), ReleaseBroker.Read(release, out _, setting)!.TransactionCheckInterval);

    [Theory]
    [InlineData(null, "", 400)]
    [InlineData(null, "electionTimeoutMillis=3000", 3000)]
    [InlineData("5.3", "electionTimeoutMillis=3000", 3000)]
    public void The_election_timeout_is_a_setting_in_every_mode(string? release, string setting, int leastMs)
    {
        const string Peers = "dLegerPeers=n0-127.0.0.1:40911;n1-127.0.0.1:40912;n2-127.0.0.1:40913";
        string[] group = ["enableDLegerCommitLog=true", "dLegerGroup=a", "dLegerSelfId=n0", Peers];

        Assert.Equal((leastMs, 2 * leastMs), ReleaseBroker.Read(release, out _, [.. group, setting])!.Raft!.ElectionTimeoutMs);
    }

    [Fact]
    public void A_setting_that_the_release_lacks_has_no_effect_unless_it_is_about_operating_the_node()
    {
        string[] lines = ["recallMessageEnable=true", "bindAddress=127.0.0.2"];

        var options = ReleaseBroker.Read("4.9", out _, lines)!;

        Assert.Equal((false, "127.0.0.2"), (options.RecallMessageEnable, options.BindAddress.ToString()));
        Assert.True(ReleaseBroker.Read("5.3", out _, lines)!.RecallMessageEnable);
    }

    [Theory]
    [InlineData("5.3", "aclEnable", "authenticationEnabled=true")]
    [InlineData("4.9", "authenticationEnabled", "aclEnable=true")]
    [InlineData("4.9", "authorizationEnabled", "aclEnable=true")]
    [InlineData("4.9", "enableControllerMode", "DLedger")]
    public void A_broker_does_not_start_with_a_protection_that_the_release_lacks(string release, string key, string alternative)
    {
        Assert.Null(ReleaseBroker.Read(release, out var problem, $"{key}=true"));

        Assert.StartsWith($"{key}: can't be used with behaveLike={release}", problem, StringComparison.Ordinal);
        Assert.Contains(alternative, problem, StringComparison.Ordinal);
        Assert.NotNull(ReleaseBroker.Read(release, out _, $"{key}=false"));
    }

    [Theory]
    [InlineData("4.9", "haSlaveFallbehindMax", "timerWheelEnable", "60000")]
    [InlineData("5.3", "useServerSideResetOffset", "haSlaveFallbehindMax", "30000")]
    [InlineData("5.3", "recallMessageEnable", "priorityOrderAsc", "30000")]
    public async Task A_broker_shows_the_settings_of_its_release(string release, string shown, string missing, string checkInterval)
    {
        await using var broker = await ReleaseBroker.StartAsync(release);

        var config = PropertiesFile.Parse((await broker.InvokeAsync(RequestCode.GetBrokerConfig)).Body.Span);

        Assert.NotNull(config.Get(shown));
        Assert.Null(config.Get(missing));
        Assert.Equal(checkInterval, config.Get("transactionCheckInterval"));
    }

    [Fact]
    public async Task A_running_broker_keeps_its_release_and_says_which_changes_it_ignores()
    {
        await using var broker = await ReleaseBroker.StartAsync("4.9");

        var release = await broker.InvokeAsync(RequestCode.UpdateBrokerConfig, body: [.. "behaveLike=5.3"u8]);
        var recall = await broker.InvokeAsync(RequestCode.UpdateBrokerConfig, body: [.. "recallMessageEnable=true"u8]);

        Assert.Equal((ResponseCode.NoPermission, ResponseCode.Success), (release.Code, recall.Code));
        Assert.StartsWith("recallMessageEnable: has no effect with behaveLike=4.9", recall.Remark, StringComparison.Ordinal);
    }
}
