using System.Collections;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using RocketAspire.TestSupport;

namespace RocketAspire.Hosting.Tests;

/// <summary>A cluster in a user's AppHost leaves the host and Aspire's control plane as they are.</summary>
public sealed class HostSettingsTests
{
    [Theory]
    [InlineData("embedded")]
    [InlineData("distribution")]
    public void Adding_a_cluster_changes_no_setting_of_the_host(string engine)
    {
        if (engine == "distribution" && OperatingSystem.IsWindows()) Assert.Skip("RocketMQ's shell scripts don't run on Windows");
        using var home = new TemporaryFolder();
        foreach (var file in (string[])["bin/mqnamesrv", "bin/mqbroker", "lib/rocketmq-common-4.9.8.jar"])
            home.Write(file);

        var builder = DistributedApplication.CreateBuilder(
            new DistributedApplicationOptions { Args = ["--engine", engine, $"ROCKETMQ_HOME={home.Path}"], DisableDashboard = true });
        var before = (Settings: builder.Configuration.AsEnumerable().ToHashSet(), Variables: Variables(), builder.Services.Count);

        Assert.Equal(6, builder.AddRocketMQ("rocketmq").Resource.Nodes.Count);

        Assert.Equal(before.Settings, builder.Configuration.AsEnumerable().ToHashSet());
        Assert.Equal(before.Variables, Variables());
        Assert.DoesNotContain(builder.Services.Skip(before.Count), static s =>
            s.ServiceType.Namespace == typeof(IOptions<>).Namespace
            && s.ServiceType.GenericTypeArguments.Intersect([typeof(HostOptions), typeof(LoggerFilterOptions)]).Any());
        using var app = builder.Build();
    }

    private static List<string> Variables() =>
        [.. Environment.GetEnvironmentVariables().Cast<DictionaryEntry>().Select(static v => $"{v.Key}={v.Value}").Order()];
}
