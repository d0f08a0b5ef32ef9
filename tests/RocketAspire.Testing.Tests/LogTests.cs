using Microsoft.Extensions.Logging;
using RocketAspire.TestSupport;

namespace RocketAspire.Testing.Tests;

public sealed class LogTests
{
    [Theory]
    [InlineData("RocketAspire.Testing.broker-a", "Registered at name server ")]
    [InlineData("RocketAspire.Testing.namesrv", "Name server is ready on ")]
    public async Task Each_node_logs_under_its_own_name(string category, string beforeAddress)
    {
        using var log = new LineLog(LogLevel.Trace, static (_, text, _) => text) { SkipsCategory = name => name != category };
        await using var server = await RocketMQTestServer.StartAsync(new() { LoggerFactory = log }, Ct);

        Assert.Contains(beforeAddress + server.ConnectionString, log.Lines);
    }
}
