using RocketAspire.Testing;
using RocketAspire.TestSupport;
using RocketAspire.Tool.Connections;

namespace RocketAspire.Tool.Tests;

public sealed class ContextTests(SharedCluster cluster) : TemporaryFolderCase
{
    private RocketMQTestServer Server => cluster.Server;

    [Fact]
    public async Task Commands_use_the_current_context_unless_something_else_names_a_cluster()
    {
        Assert.Equal(0, (await RunAsync("context", "add", "test", "-n", Server.ConnectionString)).ExitCode);
        Assert.Equal(0,
            (await RunAsync("context", "add", "gone", "-n", "127.0.0.1:1", "--access-key", "a", "--secret-key", "its-secret")).ExitCode);
        Assert.Equal(0, (await RunAsync("context", "use", "test")).ExitCode);
        Assert.Equal(0, (await RunAsync("topic", "list")).ExitCode);
        (await RunAsync("topic", "list", "-c", "gone")).Failed(3, "127.0.0.1:1");
        Assert.Equal(0, (await RunAsync("context", "use", "gone")).ExitCode);
        (await RunAsync("topic", "list")).Failed(3, "127.0.0.1:1");
        Assert.Equal(0, (await RunAsync("topic", "list", "-n", Server.ConnectionString)).ExitCode);

        var list = (await RunAsync("context", "list")).Output;
        Assert.Contains("gone", list, StringComparison.Ordinal);
        Assert.DoesNotContain("its-secret", list, StringComparison.Ordinal);
        Assert.Equal(0, (await RunAsync("context", "remove", "gone")).ExitCode);
        (await RunAsync("context", "use", "gone")).Failed(4, "there is no context gone");
        (await RunAsync("context", "add", "x")).Failed(2, "--name-servers");
        (await RunAsync("context", "add", "x", "-n", "nowhere")).Failed(2, "the port is missing");
    }

    [Fact]
    public async Task Only_the_user_may_read_the_file_and_a_broken_one_is_named()
    {
        await RunAsync("context", "add", "test", "-n", Server.ConnectionString);
        var path = Folder["contexts.json"];
        if (!OperatingSystem.IsWindows()) Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(path));
        await File.WriteAllTextAsync(path, "{", Ct);
        (await RunAsync("topic", "list")).Failed(2, path);
    }

    [Theory]
    [InlineData("")]
    [InlineData("{}")]
    [InlineData("""{"current":null}""")]
    [InlineData("""{"contexts":{"old":null}}""")]
    public async Task A_file_without_contexts_takes_the_first_one(string content)
    {
        File.WriteAllText(Folder["contexts.json"], content);
        Assert.Equal(0, (await RunAsync("context", "add", "test", "-n", Server.ConnectionString)).ExitCode);
        Assert.Equal(0, (await RunAsync("topic", "list", "-c", "test")).ExitCode);
    }

    [Fact]
    public async Task Saving_keeps_comments_and_leaves_a_file_with_a_mistake_alone()
    {
        var path = Folder["contexts.json"];
        var content = "{ \"contexts\": {\r\n// 生产\r\n\"live\": { \"nameServers\": \"127.0.0.1:1\", \"tsl\": true, } } }";
        File.WriteAllText(path, content, System.Text.Encoding.Unicode);
        (await RunAsync("context", "add", "test", "-n", Server.ConnectionString)).Failed(2, "line 3: the key contexts.live.tsl is unknown");
        Assert.Equal(content, File.ReadAllText(path));

        File.WriteAllText(path, content.Replace("tsl", "tls", StringComparison.Ordinal), System.Text.Encoding.Unicode);
        Assert.Equal(0, (await RunAsync("context", "add", "a", "-n", Server.ConnectionString)).ExitCode);
        Assert.Matches("// 生产\\s+\"live\"", File.ReadAllText(path));
    }

    [Fact]
    public async Task Adding_a_context_leaves_the_current_one_and_says_that_a_secret_from_the_environment_is_not_saved()
    {
        var first = await AddAsync("first");
        var second = await AddAsync("second", "--secret-key", "given");

        Assert.Null(new ContextFile(Folder.Path).Read().Current);
        Assert.Contains("rocketmq context use first", first.Output, StringComparison.Ordinal);
        Assert.Contains("doesn't keep ROCKETMQ_SECRET_KEY", first.Errors, StringComparison.Ordinal);
        Assert.DoesNotContain("its-secret", File.ReadAllText(Folder["contexts.json"]), StringComparison.Ordinal);
        Assert.Equal((0, 0, ""), (first.ExitCode, second.ExitCode, second.Errors));

        Task<ToolRun> AddAsync(params string[] args) => ToolRun.OfAsync(
            host => host with
            {
                SettingsFolder = Folder.Path,
                IsTerminal = true,
                Variable = static name => name == "ROCKETMQ_SECRET_KEY" ? "its-secret" : null,
            },
            ["context", "add", .. args, "-n", "127.0.0.1:1", "--access-key", "admin"]);
    }

    private Task<ToolRun> RunAsync(params string[] args) => ToolRun.OfAsync(host => host with { SettingsFolder = Folder.Path }, args);
}
