using System.CommandLine;
using RocketAspire.Tool.Declarations;

namespace RocketAspire.Tool.Commands;

internal static class RootCommands
{
    public const string Json = "json";

    public static RootCommand Create(ToolHost host)
    {
        var root = new RootCommand("Manages RocketMQ clusters through their name servers, and starts a local one");
        var output = new Option<string>("--output", "-o")
        {
            Description = "Output format: table for people, json for scripts",
            DefaultValueFactory = static _ => "table",
            HelpName = "table|json",
            Recursive = true,
        };
        output.AcceptOnlyFromAmong("table", Json);
        var connection = new ConnectionOptions(host);
        foreach (var (noun, summary, operations) in OperationCatalogue.Nouns)
        {
            var command = new Command(noun, summary);
            connection.AddTo(command);
            command.Options.Add(output);
            foreach (var operation in operations) command.Subcommands.Add(OperationCommand.Create(host, operation, connection, output));
            root.Subcommands.Add(command);
        }

        foreach (var operation in DeclarationOperations.Operations)
        {
            var command = OperationCommand.Create(host, operation, connection, output);
            connection.AddTo(command);
            // An export is always YAML.
            if (operation.Verb != "export") command.Options.Add(output);
            root.Subcommands.Add(command);
        }

        root.Subcommands.Add(UpCommand.Create(host, output));
        root.Subcommands.Add(RunCommand.Create(host));
        root.Subcommands.Add(ConsoleCommand.Create(host, connection));
        root.Subcommands.Add(CheckCommands.Lint(host, output));
        root.Subcommands.Add(CheckCommands.Doctor(host, connection, output));
        root.Subcommands.Add(CheckCommands.Publish(host));
        root.Subcommands.Add(AdoptCommand.Create(host, connection));
        root.Subcommands.Add(DeploymentCommands.Verify(host, connection, output));
        root.Subcommands.Add(DeploymentCommands.Restart(host, connection));
        root.Subcommands.Add(RecoverCommand.Create(host, connection));
        root.Subcommands.Add(DrillCommand.Create(host, connection, output));
        root.Subcommands.Add(McpCommand.Create(host, connection));
        root.Subcommands.Add(ContextCommands.Create(host, connection, output));
        root.Subcommands.Add(CompletionCommand.Create(host));
        return root;
    }
}
