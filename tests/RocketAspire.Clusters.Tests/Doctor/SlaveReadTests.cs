using RocketAspire.Clusters.Doctor;
using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Clusters.Tests.Doctor;

public sealed class SlaveReadTests
{
    [Theory]
    [InlineData("broker-a-s", "V5_3_3", null, "false", true)]
    [InlineData("broker-a-s", "V5_3_3", "5.3", "false", true)]
    [InlineData("broker-a-s", "V5_3_3", null, "true", false)]
    [InlineData("broker-a-s", "V4_9_8", null, "false", false)]
    [InlineData("broker-a-s", "V5_5_0", "", "false", false)]
    [InlineData("broker-a", "V5_3_3", null, "false", false)]
    public void The_doctor_warns_only_of_a_slave_that_refuses_pulls(string node, string version, string? engine, string reads, bool warns)
    {
        var runtime = new Dictionary<string, string> { ["brokerVersionDesc"] = version };
        if (engine is not null) runtime[BrokerCapabilities.ResetsSingleQueues] = "true";
        var facts = SoundFacts.Of().With(node, broker => broker with
        {
            Runtime = runtime,
            InForce = SoundFacts.Set(SoundFacts.Set(broker.InForce!, "slaveReadEnable", reads), "behaveLike", engine),
        });

        var findings = DoctorChecks.Examine(facts with { IsGenerated = false }).Where(static one => one.Severity != DoctorSeverity.Ok);

        Assert.Equal(
            warns ? ["Warn broker-a-s serves no reads, so consumers wait while a master is gone"] : [],
            findings.Select(static one => $"{one.Severity} {one.Message}"));
    }
}
