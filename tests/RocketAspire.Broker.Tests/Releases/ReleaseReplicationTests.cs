using RocketAspire.Client;
using RocketAspire.Protocol.Messages;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests.Releases;

public sealed class ReleaseReplicationTests
{
    [Theory]
    [InlineData(null, "", ResponseCode.SlaveNotAvailable)]
    [InlineData("4.9", "", ResponseCode.SlaveNotAvailable)]
    [InlineData("4.9", "inSyncReplicas=1", ResponseCode.SlaveNotAvailable)]
    [InlineData("5.3", "", ResponseCode.Success)]
    [InlineData("5.3", "inSyncReplicas=2", ResponseCode.FlushSlaveTimeout)]
    public async Task A_synchronous_master_without_its_slave_answers_as_the_release_does(string? release, string setting, int code)
    {
        await using var broker = await ReleaseBroker.StartAsync(release, "brokerRole=SYNC_MASTER", "slaveTimeout=500", setting);
        // A new master takes messages once it has heard its slave, which then leaves.
        await broker.IsFollowedAsync(static options => options, broker.Client);
        await Eventually.TrueAsync("the slave to be gone", () => broker.Node.MasterSlave!.HaStatus()!.Connections.Count == 0);

        Assert.Equal(code, (await broker.SendAsync("orders", "m")).Code);
    }

    [Theory]
    [InlineData(null, false, ResponseCode.ServiceNotAvailable, ResponseCode.PullNotFound)]
    [InlineData("4.9", false, ResponseCode.ServiceNotAvailable, ResponseCode.PullNotFound)]
    [InlineData("5.3", false, ResponseCode.SystemBusy, ResponseCode.SystemBusy)]
    [InlineData("5.3", true, ResponseCode.SystemBusy, ResponseCode.PullNotFound)]
    public async Task A_slave_of_5_3_serves_pulls_only_with_slaveReadEnable(string? release, bool slaveRead, int send, int pull)
    {
        await using var slave = await ReleaseBroker.StartAsync(release, "brokerRole=SLAVE", "brokerId=1", $"slaveReadEnable={slaveRead}");

        Assert.Equal(send, (await slave.SendAsync("orders", "m")).Code);
        Assert.Equal(pull, (await slave.PullAsync(TestBroker.PullHeader(TopicNames.SelfTest))).Code);
    }
}
