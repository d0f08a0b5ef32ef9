using RocketAspire.Hosting;

namespace RocketAspire.Publishing.Tests;

public sealed class PublishSwitchTests
{
    [Fact]
    public void An_application_that_publishes_has_no_dashboard_which_would_need_a_developer_certificate()
    {
        var options = new DistributedApplicationOptions { Args = ["--publish", "compose", "--output-path", "unused"] };

        DistributedApplication.CreateBuilder(options).AddRocketMQ("rocketmq");

        Assert.True(options.DisableDashboard);
    }
}
