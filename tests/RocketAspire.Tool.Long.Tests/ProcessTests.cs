using System.Diagnostics;
using System.Text;
using System.Text.Json;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Long.Tests;

/// <summary>The built program, as a shell starts it.</summary>
public sealed class ProcessTests(SharedCluster cluster)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);
    private static readonly string[] Up = ["up", "--port-offset", "auto", "-o", "json"];

    [Fact]
    public async Task Tail_ends_with_its_reader()
    {
        await cluster.Server.CreateTopicAsync("Headed", cancellationToken: Ct);
        await ToolRun.DoneAsync(cluster.Server, "message", "send", "Headed", "x");
        using var tool = StartUnread(
            "message", "tail", "Headed", "--since", "1h", "-n", cluster.Server.ConnectionString, "--timeout", "20");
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
        using var tool = StartUnread("message", "find", "Long", "-n", cluster.Server.ConnectionString, "--timeout", "20");
        await tool.StandardOutput.ReadLineAsync(Ct).AsTask().WaitAsync(Limit, Ct);
        tool.StandardOutput.Close();
        Assert.Equal("", await tool.StandardError.ReadToEndAsync(Ct).WaitAsync(Limit, Ct));
        await tool.EndedAsync();
    }

    [Fact]
    public async Task Pipes_have_UTF_8_whatever_the_code_page_is()
    {
        const string body = "订单 für 5 €";
        await cluster.Server.CreateTopicAsync("Letters", cancellationToken: Ct);
        using (var sender = Start("message", "send", "Letters", "-n", cluster.Server.ConnectionString, "--timeout", "20"))
        {
            await sender.Input.BaseStream.WriteAsync(Encoding.UTF8.GetBytes(body), Ct);
            sender.Input.Close();
            await sender.ExitAsync(Eventually.Limit);
        }

        Assert.Equal(body, Encoding.UTF8.GetString(Assert.Single(await cluster.Server.GetMessagesAsync("Letters", Ct)).Body.Span));
        using var finder = Start("message", "find", "Letters", "-n", cluster.Server.ConnectionString, "--timeout", "20");
        await finder.ExitAsync(Eventually.Limit);
        Assert.Contains(body, finder.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(ChildProcesses.Terminate)]
    [InlineData(ChildProcesses.HangUp)]
    [InlineData(ChildProcesses.Quit)]
    public async Task A_signal_ends_a_local_cluster_and_removes_its_data(int signal)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows() && signal != ChildProcesses.Quit, "of these Windows can send only Ctrl+Break");
        Assert.SkipWhen(IgnoredSignals.Has(signal), "the tool inherits that this signal is ignored, as under nohup or in a background job");
        using var tool = Start(Up);
        var folder = await DataFolderAsync(tool);
        tool.Process.AskToStop(signal);
        Assert.Equal(0, await tool.ExitAsync(Limit));
        Assert.False(Directory.Exists(folder));
    }

    private static async Task<string> DataFolderAsync(RunningProgram tool)
    {
        await tool.PrintsAsync("the end of the cluster's JSON object", () => tool.OutputLines.Contains("}"), Limit);
        var folder = JsonElement.Parse(tool.Output).GetProperty("data").GetString();
        Assert.True(Directory.Exists(folder));
        return folder;
    }

    private static RunningProgram Start(params string[] args) => new(StartOf(args).Stoppable());

    /// <summary>For a test that closes the tool's output itself.</summary>
    private static Process StartUnread(params string[] args) => Process.Start(StartOf(args).Stoppable())!;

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
