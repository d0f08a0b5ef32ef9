using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests;

/// <summary><c>rocketmq up</c>.</summary>
public sealed class LocalTests
{
    [Fact]
    public async Task Data_stays_in_a_folder_that_the_user_names()
    {
        using var folder = new TemporaryFolder();
        await using (var up = await LocalUp.StartAsync("--data-path", folder["data"], "--port-offset", "auto"))
        {
            await up.DoneAsync("topic", "create", "Kept");
            await up.DoneAsync("message", "send", "Kept", "x", "--tag", "old");
            (await ToolRun.OfAsync("up", "--data-path", folder["data"], "--port-offset", "auto"))
                .Failed(1, folder["data"], "another cluster", "--data-path");
        }

        await using var again = await LocalUp.StartAsync("--data-path", folder["data"], "--port-offset", "auto");
        Assert.Contains("old", (await again.DoneAsync("message", "find", "Kept")).Output, StringComparison.Ordinal);
    }
}
