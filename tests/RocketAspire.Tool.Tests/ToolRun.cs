using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using RocketAspire.Testing;
using RocketAspire.TestSupport;
using RocketAspire.Tool.Commands;

namespace RocketAspire.Tool.Tests;

/// <summary>The result of one command line, run in this process.</summary>
internal sealed record ToolRun(int ExitCode, string Output, string Errors)
{
    public JsonElement Json => JsonDocument.Parse(Output).RootElement;

    /// <summary>Runs a command on the cluster, and demands that it succeeds.</summary>
    public static async Task<ToolRun> DoneAsync(RocketMQTestServer server, params string[] args) =>
        (await OfAsync(server, args)).Succeeded(args);

    public static Task<ToolRun> OfAsync(RocketMQTestServer server, params string[] args) => OfAsync(server, static host => host, args);

    public static Task<ToolRun> OfAsync(RocketMQTestServer server, Func<ToolHost, ToolHost> change, params string[] args) =>
        OfAsync(host => change(host with { Variable = name => name == "NAMESRV_ADDR" ? server.ConnectionString : null }), args);

    /// <summary>Runs a command with these bytes on standard input. What it writes as bytes becomes its output.</summary>
    public static async Task<ToolRun> PipedAsync(RocketMQTestServer server, byte[] input, params string[] args)
    {
        var written = new MemoryStream();
        var run = await OfAsync(host => host with { IsInputRedirected = true, OpenStreams = () => (new MemoryStream(input), written) },
            [.. args, "-n", server.ConnectionString]);
        return run with { Output = run.Output + Encoding.UTF8.GetString(written.ToArray()) };
    }

    public static Task<ToolRun> OfAsync(params string[] args) => OfAsync(static host => host, args);

    public static async Task<ToolRun> OfAsync(Func<ToolHost, ToolHost> change, params string[] args)
    {
        using var settings = new TemporaryFolder();
        var (output, errors) = (new StringWriter(), new StringWriter());
        var host = new ToolHost
        {
            OpenStreams = () => (Stream.Null, Stream.Null),
            Output = output,
            Errors = TextWriter.Synchronized(errors),
            SettingsFolder = settings.Path,
            RequestTimeout = Eventually.Limit,
            Stop = Ct,
        };
        var code = await ToolCommand.RunAsync(args, change(host));
        // A command that takes over two seconds also reports its progress.
        var withoutProgress = Regex.Replace(errors.ToString(), @"^[a-z ]+ \d+ .+, \d+ a second\r?\n", "", RegexOptions.Multiline);
        return new ToolRun(code, output.ToString(), withoutProgress);
    }

    /// <param name="args">The command, for the message of a failure.</param>
    public ToolRun Succeeded(params string[] args)
    {
        Assert.True(ExitCode == 0, $"rocketmq {string.Join(' ', args)} ended with {ExitCode}: {Errors}{Output}");
        return this;
    }

    /// <summary>A failure is one line with the cause and the next step.</summary>
    public void Failed(int exitCode, params string[] words)
    {
        Assert.True(exitCode == ExitCode, $"the exit code is {ExitCode}, not {exitCode}: {Errors}");
        Assert.Matches(@"\Arocketmq: [^\n]*\n\z", Errors);
        foreach (var word in words) Assert.Contains(word, Errors, StringComparison.Ordinal);
    }
}
