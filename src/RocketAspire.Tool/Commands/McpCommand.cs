using System.CommandLine;
using System.Reflection;
using ModelContextProtocol.Server;
using RocketAspire.Tool.Mcp;

namespace RocketAspire.Tool.Commands;

internal static class McpCommand
{
    public static Command Create(ToolHost host, ConnectionOptions connection)
    {
        var allowChanges = new Option<bool>("--allow-changes")
        {
            Description = "Also offer tools that change the cluster; each previews its effect first",
        };
        var command = new Command("mcp", "Offers these commands to assistants (Model Context Protocol)") { allowChanges };
        connection.AddTo(command);
        command.SetAction(async (line, cancellationToken) =>
        {
            var tools = new ClusterTools(connection.Read(line).Resolve(host), line.GetValue(allowChanges), host.Time);
            var version = Assembly.GetExecutingAssembly().GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion;
            var (input, output) = host.OpenStreams();
            await using var transport = new StreamServerTransport(input, output, "rocketmq");
            await using var server = McpServer.Create(transport, tools.ToServerOptions(version.Split('+')[0]));
            try
            {
                await server.RunAsync(cancellationToken);
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                // The assistant ends its server by a signal.
            }

            return ToolExit.Success;
        });
        return command;
    }
}
