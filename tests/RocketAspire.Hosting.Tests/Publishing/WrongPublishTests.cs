using RocketAspire.Hosting.Publishing;
using RocketAspire.TestSupport;

namespace RocketAspire.Hosting.Tests.Publishing;

/// <summary>An application that is to publish its cluster ends with the reason of a wrong setting, instead of running.</summary>
public sealed class WrongPublishTests
{
    [Theory]
    [InlineData("--publish hosts", "--hosts is missing")]
    [InlineData("--publish hosts --hosts 10.0.0.1,10.0.0.256", "--hosts: ")]
    [InlineData("--publish compse", "--publish: ")]
    [InlineData("--publish compose --topology 3m", "--topology: ")]
    [InlineData("--publish compose --heap=-Xmx512", "--heap: ")]
    public void A_wrong_setting_ends_the_publish(string args, string reason)
    {
        using var folder = new TemporaryFolder();
        using var builder = DistributedApplicationTestingBuilder.Create([.. args.Split(' '), "--output-path", folder["out"]]);
        builder.AddRocketMQ("rocketmq");

        var refusal = Assert.Throws<RocketMQSettingException>(() => PublishCommand.Run(builder, static path => path, TextWriter.Null));

        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
        Assert.False(Directory.Exists(folder["out"]));
    }
}
