using System.Text;
using RocketAspire.TestSupport;
using static RocketAspire.Broker.Tests.ServerProgram;

namespace RocketAspire.Broker.Long.Tests;

[Collection(nameof(ServerProcessTests))]
public sealed class ProxyFileTests : TemporaryFolderCase
{
    [Theory]
    [InlineData("utf-8", "{\"grpcServerPort\": PORT, \"namesrvAddr\": \"127.0.0.1:1\"}")]
    [InlineData("utf-16", "{\"grpcServerPort\": \" PORT \", \"namesrvAddr\": \"127.0.0.1:1;\"}")]
    [InlineData("utf-8", "// ours\n{“grpcServerPort”：PORT，“namesrvAddr”：“127.0.0.1：1”}")]
    [InlineData("utf-8", "{GrpcServerPort: PORT, 'NAMESRVADDR': '127.0.0.1:1',}")]
    public async Task A_file_that_an_editor_changed_gives_the_same_port(string name, string json)
    {
        var port = FreePorts.Next();
        File.WriteAllText(Folder["rmq-proxy.json"], json.Replace("PORT", $"{port}", StringComparison.Ordinal), Encoding.GetEncoding(name));
        using var process = Start("proxy", "-pc", Folder["rmq-proxy.json"]);
        await SaysAsync(process, $"address 127.0.0.1:{port}, name server is 127.0.0.1:1");
    }

    [Fact]
    public async Task A_proxy_starts_with_values_that_Apache_takes_and_names_those_that_it_changes()
    {
        File.WriteAllText(Folder["p.json"], $$"""
            {"grpcServerPort": {{FreePorts.Next()}}, "maxDelayTimeMills": 31536000000, "maxInvisibleTimeMills": 0,
             "minInvisibleTimeMillsForRecv": 0, "grpcClientIdleTimeMills": 9223372036854775807, "renewSchedulePeriodMillis": 50,
             "topicConfigCacheRefreshSeconds": 100000, "transactionHeartbeatPeriodSecond": 0, "metricsExporterType": "LOG",
             "grpcClientConsumerMaxLongPollingTimeoutMillis": 3000}
            """);
        using var process = Start("proxy", "-n", "127.0.0.1:1", "-pc", Folder["p.json"]);
        await SaysAsync(process, "renewSchedulePeriodMillis: 50 is out of range; the proxy uses 100");
        await SaysAsync(process, "grpcClientConsumerMinLongPollingTimeoutMillis: is above");
        await SaysAsync(process, "metricsExporterType: LOG has no effect");
        await SaysAsync(process, "boot success");
    }

    [Fact]
    public async Task The_file_opens_the_remoting_port()
    {
        var port = FreePorts.Next();
        File.WriteAllText(Folder["p.json"], $$"""{"grpcServerPort": {{FreePorts.Next()}}, "remotingListenPort": {{port}}}""");
        using var process = Start("proxy", "-n", "127.0.0.1:1", "-pc", Folder["p.json"]);
        await SaysAsync(process, $"remoting clients at 127.0.0.1:{port}");
    }

    [Fact]
    public async Task A_path_that_JSON_changes_is_told()
    {
        File.WriteAllText(Folder["p.json"], """{"tlsTestModeEnable": false, "tlsKeyPath": "D:\new\tls.key"}""");
        var (code, _, error) = await RunAsync("proxy", "-n", "127.0.0.1:1", "-pc", Folder["p.json"]);
        Assert.Equal(
            (2, $"proxy: {Folder["p.json"]}: tlsKeyPath: a single backslash made a control character of the letter behind it; write "
                + "\\\\ or / between folders\n"), (code, error));
    }
}
