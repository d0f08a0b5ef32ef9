using System.CommandLine;
using System.ComponentModel;
using System.Diagnostics;
using RocketAspire.Client;
using RocketAspire.Clusters.Settings;
using RocketAspire.Operations;
using RocketAspire.Tool.Local;

namespace RocketAspire.Tool.Commands;

internal static class ConsoleCommand
{
    public static Command Create(ToolHost host, ConnectionOptions connection)
    {
        var port = TextOption.Of("--port", "N", $"The console's port ({ConsoleProcess.UsualPort}, or else a free one)");
        var readOnly = new Option<bool>("--read-only") { Description = "Hide and refuse changes" };
        var noBrowser = new Option<bool>("--no-browser") { Description = "Only print the address" };
        var data = TextOption.Of("--data", "DIR", "The folder for charts, alerts and the audit log; off stores none");
        var command =
            new Command("console", "Opens the web console for a cluster and runs it until Ctrl+C") { port, readOnly, data, noBrowser };
        connection.AddTo(command);
        command.SetAction(async (line, cancellationToken) =>
        {
            var chosen = connection.Read(line).Resolve(host);
            var (options, name, roots, cluster) = chosen;
            var url = $"--urls=http://{RocketMQSettings.Loopback}:{PortOf(line.GetValue(port))}";
            // A wrong address gets the tool's usual error instead of an empty page.
            await using (var probe = new RocketMQConnection(options))
            {
                var admin = new RocketMQAdmin(probe, new() { Cluster = cluster });
                await admin.GetClusterInfoAsync(cancellationToken);
                await Lookup.ClusterAsync(new(probe, admin, admin, "", cancellationToken), isNeeded: false);
            }

            string[] switches =
            [
                url, "--read-only=" + (line.GetValue(readOnly) ? "true" : "false"), "--trust=" + roots, "--data=" + line.GetValue(data),
                "--cluster=" + cluster, "--Expect:Groups=" + string.Join(';', chosen.Expect),
                "--Expect:Context=" + chosen.Context?.Name, "--Expect:Folder=" + host.SettingsFolder,
                "--trust-any=" + (chosen.TrustsAny ? "true" : "false"),
            ];
            await using var console = ConsoleProcess.Start(options, switches, host.Errors);
            var address = await console.WaitAsync(cancellationToken)
                ?? throw new ToolException(ToolExit.Failed, "the console has not started");
            host.Output.WriteLine($"the console of {name} is at {address}; Ctrl+C ends it");
            if (host.IsTerminal && !line.GetValue(noBrowser)) Open(address);
            await console.Exited.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            // Ctrl+C reaches both processes, and the console may end first.
            await Task.Delay(TimeSpan.FromSeconds(1), cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return cancellationToken.IsCancellationRequested ? ToolExit.Success
                : throw new ToolException(ToolExit.Failed, "the console has stopped");
        });
        return command;
    }

    private static int PortOf(string? text)
    {
        if (text is null) return PortCheck.IsFree(ConsoleProcess.UsualPort) ? ConsoleProcess.UsualPort : 0;
        var port = OptionTypes.Number(0, 65_535).Parse(new("port", "--port", text))!.Value;
        return port == 0 || PortCheck.WhyTaken(System.Net.IPAddress.Loopback, port) is not { } reason
            ? port
            : throw new ToolException(ToolExit.Failed, $"port {port} {reason}; choose another one, or leave --port out");
    }

    private static void Open(string address)
    {
        try
        {
            Process.Start(new ProcessStartInfo(address) { UseShellExecute = true })?.Dispose();
        }
        catch (Win32Exception)
        {
            // The machine has no browser, and the address is printed.
        }
    }
}
