using RocketAspire.Broker.Tests.Releases;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Broker.Tests;

public sealed class SettingRangeTests
{
    [Theory]
    [InlineData("diskMaxUsedSpaceRatio", 99, 95)]
    [InlineData("diskSpaceCleanForciblyRatio", 101, 100)]
    [InlineData("diskSpaceWarningLevelRatio", 1, 35)]
    [InlineData("diskSpaceWarningLevelRatio", 101, 100)]
    [InlineData("registerNameServerPeriod", 0, 10_000)]
    [InlineData("haListenPort", -1, 0)]
    [InlineData("flushIntervalCommitLog", 0, 1)]
    [InlineData("popFromRetryProbability", 101, 100)]
    [InlineData("accessMessageInMemoryMaxRatio", 0, 1)]
    public async Task A_broker_runs_with_a_number_beyond_its_range_that_Apache_takes(string name, int written, int used)
    {
        var line = FormattableString.Invariant($"{name}={written}");
        var settings = BrokerSettings.Read(PropertiesFile.Parse(line), out var problems);

        Assert.Empty(problems);
        Assert.Equal(used, settings.Get(Assert.IsType<BrokerConfKey<int>>(BrokerConf.Find(name))));
        await using var broker = await ReleaseBroker.StartAsync(null, line);
        await broker.CreateTopicAsync("orders");
    }

    [Theory]
    [InlineData("diskMaxUsedSpaceRatio=99%")]
    [InlineData("listenPort=70000")]
    [InlineData("brokerPermission=99")]
    // A user may mean "never" by these, and the nearest valid value would delete messages soonest.
    [InlineData("fileReservedTime=-1")]
    [InlineData("diskMaxUsedSpaceRatio=0")]
    [InlineData("diskSpaceCleanForciblyRatio=0")]
    [InlineData("transactionCheckMax=0")]
    [InlineData("haListenPort=70000")]
    public void Other_wrong_numbers_stay_errors(string line)
    {
        BrokerSettings.Read(PropertiesFile.Parse(line), out var problems);

        Assert.Equal(ConfSeverity.Error, Assert.Single(problems).Severity);
    }
}
