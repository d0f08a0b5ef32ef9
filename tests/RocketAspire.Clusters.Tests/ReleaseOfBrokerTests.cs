using RocketAspire.Client;
using RocketAspire.Clusters.Readiness;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Clusters.Tests;

public sealed class ReleaseOfBrokerTests
{
    [Theory]
    [InlineData(0, "")]
    [InlineData(213, "4.0.0")]
    [InlineData(353, "4.7.0")]
    [InlineData(409, "4.9.8")]
    [InlineData(412, "5.0.0")]
    [InlineData(479, "5.3.3")]
    [InlineData(513, "5.5.0")]
    [InlineData(515, "5.5.1")]
    public void The_version_of_a_header_names_the_exact_release(int version, string release) =>
        Assert.Equal(release, ApacheRelease.OfVersion(version).ToString());

    [Fact]
    public async Task Readiness_asks_no_broker_of_Apache_for_its_runtime_information()
    {
        await using var apache = await ApacheStub.StartAsync(ApacheStub.V5_3_3);
        await using var connection = RocketMQConnection.Create(apache.NameServer);

        Assert.Null(await new MessageCheck(connection, "broker-a").StoreProblemAsync(apache.Broker, Ct));
        Assert.Equal([RequestCode.GetBrokerConfig], apache.Received);
    }
}
