using Microsoft.Extensions.Configuration;
using RocketAspire.Hosting.Settings;
using RocketAspire.Hosting.Standalone;

namespace RocketAspire.Hosting.Tests;

public sealed class BuilderOptionsTests
{
    [Theory]
    [InlineData("--sample --Orders:PerSecond 3", "true")]
    [InlineData("--Sample --Orders:PerSecond=3", "true")]
    [InlineData("--sample false --Orders:PerSecond 3", "false")]
    public void A_setting_after_a_flag_reaches_the_configuration(string line, string sample)
    {
        var options = BuilderOptions.Read(["--dashboard=false", .. line.Split(' ')], HostKind.Cluster);

        var configuration = new ConfigurationBuilder().AddCommandLine(options.Args!).Build();

        Assert.Equal((sample, "3"), (configuration["sample"], configuration["Orders:PerSecond"]));
    }
}
