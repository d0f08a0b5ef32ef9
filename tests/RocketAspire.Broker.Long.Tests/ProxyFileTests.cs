using System.Text;
using RocketAspire.TestSupport;
using static RocketAspire.Broker.Tests.ServerProgram;

namespace RocketAspire.Broker.Long.Tests;

/// <summary>What a proxy makes of an <c>rmq-proxy.json</c> that its author's editor changed.</summary>
[Collection(nameof(ServerProcessTests))]
public sealed class ProxyFileTests
{
    [Theory]
    [InlineData("utf-8", "{\"grpcServerPort\": PORT, \"namesrvAddr\": \"127.0.0.1:1\"}")]
    [InlineData("utf-16", "{\"grpcServerPort\": \" PORT \", \"namesrvAddr\": \"127.0.0.1:1;\"}")]
    [InlineData("utf-8", "// ours\n{“grpcServerPort”：PORT，“namesrvAddr”：“127.0.0.1：1”}")]
    [InlineData("utf-8", "{GrpcServerPort: PORT, 'NAMESRVADDR': '127.0.0.1:1',}")]
    public async Task A_file_that_an_editor_changed_gives_the_same_port(string name, string json)
    {
        using var folder = new TemporaryFolder();
        var port = FreePorts.Next();
        File.WriteAllText(folder["rmq-proxy.json"], json.Replace("PORT", $"{port}", StringComparison.Ordinal), Encoding.GetEncoding(name));
        using var process = Start("proxy", "-pc", folder["rmq-proxy.json"]);
        await SaysAsync(process, $"address 127.0.0.1:{port}, name server is 127.0.0.1:1");
    }

    [Fact]
    public async Task A_proxy_starts_with_values_that_Apache_takes_and_names_those_that_it_changes()
    {
        using var folder = new TemporaryFolder();
        File.WriteAllText(folder["p.json"], $$"""
            {"grpcServerPort": {{FreePorts.Next()}}, "maxDelayTimeMills": 31536000000, "maxInvisibleTimeMills": 0,
             "minInvisibleTimeMillsForRecv": 0, "grpcClientIdleTimeMills": 9223372036854775807, "renewSchedulePeriodMillis": 50,
             "topicConfigCacheRefreshSeconds": 100000, "transactionHeartbeatPeriodSecond": 0, "metricsExporterType": "LOG",
             "grpcClientConsumerMaxLongPollingTimeoutMillis": 3000}
            """);
        using var process = Start("proxy", "-n", "127.0.0.1:1", "-pc", folder["p.json"]);
        await SaysAsync(process, "renewSchedulePeriodMillis: 50 is out of range; the proxy uses 100");
        await SaysAsync(process, "grpcClientConsumerMinLongPollingTimeoutMillis: is above");
        await SaysAsync(process, "metricsExporterType: LOG has no effect");
        await SaysAsync(process, "boot success");
    }

    [Fact]
    public async Task The_file_opens_the_remoting_port()
    {
        using var folder = new TemporaryFolder();
        var port = FreePorts.Next();
        File.WriteAllText(folder["p.json"], $$"""{"grpcServerPort": {{FreePorts.Next()}}, "remotingListenPort": {{port}}}""");
        using var process = Start("proxy", "-n", "127.0.0.1:1", "-pc", folder["p.json"]);
        await SaysAsync(process, $"remoting clients at 127.0.0.1:{port}");
    }

    [Fact]
    public async Task A_path_that_JSON_changes_is_told()
    {
        using var folder = new TemporaryFolder();
        File.WriteAllText(folder["p.json"], """{"tlsTestModeEnable": false, "tlsKeyPath": "D:\new\tls.key"}""");
        var (code, _, error) = await RunAsync("proxy", "-n", "127.0.0.1:1", "-pc", folder["p.json"]);
        Assert.Equal(
            (2, $"proxy: {folder["p.json"]}: tlsKeyPath: a single backslash made a control character of the letter behind it; write "
                + "\\\\ or / between folders\n"), (code, error));
    }
}
