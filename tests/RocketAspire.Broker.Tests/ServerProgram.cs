using System.Diagnostics;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests;

internal static class ServerProgram
{
    public static RunningProgram Start(params string[] arguments) => Start(null, arguments);

    /// <param name="folder">Where it is called; null: where the tests are.</param>
    /// <param name="arguments">Behind the program's name.</param>
    public static RunningProgram Start(string? folder, string[] arguments)
    {
        var start = new ProcessStartInfo("dotnet", [Checkout.Program("src/RocketAspire.Server", ".dll"), .. arguments])
        {
            WorkingDirectory = folder ?? "",
        };
        start.Environment.Remove("NAMESRV_ADDR");
        start.Environment.Remove("OTEL_EXPORTER_OTLP_ENDPOINT");
        return new(start.Stoppable());
    }

    /// <summary>Its lines end with a line feed on each system.</summary>
    public static async Task<(int Code, string Output, string Error)> RunAsync(params string[] arguments)
    {
        using var server = Start(arguments);
        var code = await server.ExitAsync(TestBroker.Long);
        return (code, server.Output.ReplaceLineEndings("\n"), server.Errors.ReplaceLineEndings("\n"));
    }

    public static async Task StopAsync(RunningProgram server, int signal = ChildProcesses.Terminate)
    {
        server.Process.AskToStop(signal);
        Assert.Equal(0, await server.ExitAsync(TestBroker.Long));
    }

    /// <summary>Writes a broker's settings to <c>x.conf</c>, with its store in <c>store</c>.</summary>
    public static void WriteConf(TemporaryFolder folder, int? port = null) =>
        File.WriteAllText(
            folder["x.conf"],
            $"brokerName=broker-a\nbrokerIP1=127.0.0.1\nlistenPort={port ?? FreePorts.Next()}\n"
                + $"storePathRootDir={folder.AsSetting("store")}\n");

    public static Task SaysAsync(RunningProgram server, string text) => server.SaysAsync(text, TestBroker.Long);
}
