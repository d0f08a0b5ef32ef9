using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Long.Tests;

[Collection(nameof(ServerProcessTests))]
public sealed class NameServerProcessTests
{
    [Fact]
    public async Task A_name_servers_switches_come_from_its_file_and_changed_ones_are_there_at_the_next_start()
    {
        var port = FreePorts.Next();
        using var folder = new TemporaryFolder();
        File.WriteAllText(folder["x.conf"], $"listenPort={port}\nenableAllTopicList=false\n");
        Assert.Contains("enableAllTopicList=false\n", await SettingsAsync("enableTopicList=false"), StringComparison.Ordinal);
        Assert.Contains("enableAllTopicList=false\nenableTopicList=false\n", await SettingsAsync(""), StringComparison.Ordinal);

        async Task<string> SettingsAsync(string change)
        {
            using var process = ServerProgram.Start("namesrv", "-c", folder["x.conf"]);
            await ServerProgram.SaysAsync(process, "boot success");
            await using var client = new RemotingClient(new(), NullLoggerFactory.Instance);
            var settings = await AskAsync(RequestCode.GetNamesrvConfig);
            if (change.Length > 0) await AskAsync(RequestCode.UpdateNamesrvConfig, change);
            await ServerProgram.StopAsync(process);
            return settings;

            async Task<string> AskAsync(int code, string body = "")
            {
                var request = RemotingCommand.CreateRequest(code, null, Encoding.UTF8.GetBytes(body));
                var answer = await client.InvokeAsync($"127.0.0.1:{port}", request, TestBroker.Long, Ct);
                Assert.Equal((0, null), answer.Outcome());
                return Encoding.UTF8.GetString(answer.Body.Span);
            }
        }
    }
}
