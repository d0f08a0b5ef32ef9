using System.Diagnostics;
using System.Text;
using System.Text.Json;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests;

/// <summary>The built program, as a shell starts it.</summary>
public sealed class ProcessTests(SharedCluster cluster)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);
    private static readonly string[] Up = ["up", "--port-offset", "auto", "-o", "json"];

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    public async Task It_answers_with_its_exit_code()
    {
        using var tool = Start("topic", "show", "Nothing", "-n", cluster.Server.ConnectionString, "--timeout", "20");
        var errors = await tool.StandardError.ReadToEndAsync(Ct).WaitAsync(Limit, Ct);
        await tool.EndedAsync();
        Assert.Equal(4, tool.ExitCode);
        Assert.StartsWith("rocketmq: there is no topic Nothing", errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Tail_ends_with_its_reader()
    {
        await cluster.Server.CreateTopicAsync("Headed", cancellationToken: Ct);
        await ToolRun.DoneAsync(cluster.Server, "message", "send", "Headed", "x");
        using var tool = Start("message", "tail", "Headed", "--since", "1h", "-n", cluster.Server.ConnectionString, "--timeout", "20");
        await tool.StandardOutput.ReadLineAsync(Ct).AsTask().WaitAsync(Limit, Ct);
        tool.StandardOutput.Close();
        await tool.EndedAsync();
        Assert.Equal(0, tool.ExitCode);
    }

    [Fact]
    public async Task A_reader_that_has_seen_enough_causes_no_error()
    {
        await cluster.Server.CreateTopicAsync("Long", cancellationToken: Ct);
        await ToolRun.DoneAsync(cluster.Server, "message", "send", "Long", new string('x', 20_000), "--count", "20");
        using var tool = Start("message", "find", "Long", "-n", cluster.Server.ConnectionString);
        await tool.StandardOutput.ReadLineAsync(Ct).AsTask().WaitAsync(Limit, Ct);
        tool.StandardOutput.Close();
        Assert.Equal("", await tool.StandardError.ReadToEndAsync(Ct).WaitAsync(Limit, Ct));
        await tool.EndedAsync();
    }

    [Fact]
    [Trait("Run", "Long")]
    public async Task Pipes_have_UTF_8_whatever_the_code_page_is()
    {
        const string body = "订单 für 5 €";
        await cluster.Server.CreateTopicAsync("Letters", cancellationToken: Ct);
        using (var sender = Start("message", "send", "Letters", "-n", cluster.Server.ConnectionString))
        {
            await sender.StandardInput.BaseStream.WriteAsync(Encoding.UTF8.GetBytes(body), Ct);
            sender.StandardInput.Close();
            await sender.WaitForExitAsync(Ct).WaitAsync(Eventually.Limit, Ct);
        }

        Assert.Equal(body, Encoding.UTF8.GetString(Assert.Single(await cluster.Server.GetMessagesAsync("Letters", Ct)).Body.Span));
        using var finder = Start("message", "find", "Letters", "-n", cluster.Server.ConnectionString);
        Assert.Contains(body, await finder.StandardOutput.ReadToEndAsync(Ct).WaitAsync(Eventually.Limit, Ct), StringComparison.Ordinal);
        await finder.WaitForExitAsync(Ct).WaitAsync(Eventually.Limit, Ct);
    }

    [Theory]
    [InlineData(ChildProcesses.Terminate)]
    [InlineData(ChildProcesses.HangUp)]
    [InlineData(ChildProcesses.Quit)]
    [Trait("Run", "Long")]
    public async Task A_signal_ends_a_local_cluster_and_removes_its_data(int signal)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows() && signal != ChildProcesses.Quit, "of these Windows can send only Ctrl+Break");
        Assert.SkipWhen(IgnoredSignals.Has(signal), "the tool inherits that this signal is ignored, as under nohup or in a background job");
        using var tool = Start(Up);
        try
        {
            var folder = await DataFolderAsync(tool);
            tool.AskToStop(signal);
            await tool.EndedAsync();
            Assert.Equal(0, tool.ExitCode);
            Assert.False(Directory.Exists(folder));
        }
        finally
        {
            tool.Kill();
        }
    }

    [Fact]
    [Trait("Run", "Long")]
    public async Task The_next_start_removes_the_data_of_a_killed_cluster_and_leaves_that_of_a_running_one()
    {
        // Other tests start clusters too, which must not be the ones that remove it.
        using var temporary = new TemporaryFolder();
        var tools = new List<Process>();
        try
        {
            var (killed, running) = (await UpAsync(), await UpAsync());
            tools[0].Kill();
            await tools[0].EndedAsync();
            tools[0].Dispose();
            tools.RemoveAt(0);
            Assert.True(Directory.Exists(killed));

            await UpAsync();

            Assert.False(Directory.Exists(killed));
            Assert.NotEmpty(Directory.GetDirectories(running));
        }
        finally
        {
            foreach (var tool in tools)
            {
                tool.Kill();
                await tool.EndedAsync();
                tool.Dispose();
            }
        }

        Task<string> UpAsync()
        {
            var start = StartOf(Up);
            start.Environment["TMPDIR"] = start.Environment["TMP"] = temporary.Path;
            tools.Add(Process.Start(start)!);
            return DataFolderAsync(tools[^1]);
        }
    }

    private static async Task<string> DataFolderAsync(Process tool)
    {
        var folder = "";
        while (await tool.StandardOutput.ReadLineAsync(Ct).AsTask().WaitAsync(Limit, Ct) is { } line && line != "}")
        {
            if (line.Contains("\"data\"", StringComparison.Ordinal)) folder = JsonElement.Parse($"\"{line.Split('"')[3]}\"").GetString();
        }

        Assert.True(Directory.Exists(folder));
        return folder;
    }

    private static Process Start(params string[] args) => Process.Start(StartOf(args).Stoppable())!;

    private static ProcessStartInfo StartOf(string[] args) => new("dotnet", [typeof(ToolHost).Assembly.Location, .. args])
    {
        RedirectStandardInput = true,
        RedirectStandardOutput = true,
        RedirectStandardError = true,
        StandardOutputEncoding = Encoding.UTF8,
        // Outside Windows, .NET takes the console's code page from here.
        Environment = { ["LC_ALL"] = "en_US.ISO-8859-1" },
    };
}
