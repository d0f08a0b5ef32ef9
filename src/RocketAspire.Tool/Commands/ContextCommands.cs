using System.CommandLine;
using System.CommandLine.Completions;
using RocketAspire.Client;
using RocketAspire.Platform;
using RocketAspire.Tool.Connections;
using RocketAspire.Tool.Output;

namespace RocketAspire.Tool.Commands;

internal static class ContextCommands
{
    public static Command Create(ToolHost host, ConnectionOptions connection, Option<string> output)
    {
        var file = new ContextFile(host.SettingsFolder);
        var command = new Command("context", "Saved clusters: list, add, choose, remove");
        command.Options.Add(output);
        command.Subcommands.Add(List(host, file, output));
        command.Subcommands.Add(Add(host, file, connection));
        command.Subcommands.Add(Change(host, file, "use", "Makes a saved cluster the one that commands use by default",
            static (contexts, name) => contexts with { Current = name }, "uses"));
        command.Subcommands.Add(Change(host, file, "remove", "Forgets a saved cluster", (contexts, name) =>
        {
            ConnectionChoice.GroupsOf(host, name).Clear();
            contexts.Contexts.Remove(name);
            return contexts with { Current = contexts.Current == name ? null : contexts.Current };
        }, "has forgotten"));
        command.Subcommands.Add(Forget(host, file));
        return command;
    }

    private static Command List(ToolHost host, ContextFile file, Option<string> output)
    {
        var command = new Command("list", "Lists the saved clusters, without secrets");
        command.SetAction(async (line, cancellationToken) =>
        {
            var saved = file.Read();
            var table = new AnswerTable("no cluster is saved; add one with rocketmq context add",
                "context", "current", "nameServers", "accessKey", "tls", "cluster", "brokers");
            foreach (var (name, context) in saved.Contexts)
            {
                table.Add(name, name == saved.Current, context.NameServers, context.AccessKey, context.Tls, context.Cluster,
                    ConnectionChoice.GroupsOf(host, name).Of(context.Cluster));
            }

            await new AnswerWriter(host, line.GetValue(output) == RootCommands.Json).WriteAsync(table, cancellationToken);
            return ToolExit.Success;
        });
        return command;
    }

    private static Command Add(ToolHost host, ContextFile file, ConnectionOptions connection)
    {
        var name = new Argument<string>("name") { Description = "A name for the cluster" };
        var command = new Command("add", "Saves a cluster under a name, or replaces it; only context use makes it current") { name };
        connection.AddTo(command);
        command.SetAction(line =>
        {
            var choice = connection.Read(line);
            if (choice.NameServers is null) throw ToolException.WrongArgument("--name-servers is missing");
            if (choice.Timeout is not null)
                throw ToolException.WrongArgument("--timeout: a context doesn't keep it; give it to each command");
            if (!NameServerList.TryParse(choice.NameServers, out var addresses, out var problem))
                throw ToolException.WrongArgument(problem);
            // Also finds keys and certificates that don't go together.
            choice.ToOptions(host);
            var saved = file.Read();
            var context = line.GetValue(name)!;
            var groups = ConnectionChoice.GroupsOf(host, context);
            // A context that keeps one of its name servers still names the same cluster, as after a change of its secret.
            NameServerList.TryParse(saved.Contexts.GetValueOrDefault(context)?.NameServers, out var former, out _);
            if (former?.Intersect(addresses).Any() != true) groups.Clear();
            foreach (var group in choice.Expect) groups.Add(group, choice.Cluster ?? "");
            saved.Contexts[context] = new SavedContext
            {
                NameServers = choice.NameServers,
                Cluster = choice.Cluster,
                AccessKey = choice.AccessKey,
                SecretKey = choice.SecretKey,
                Tls = choice.Tls || choice.NamesTrust,
                TrustedRoots = choice.TrustedRoots is { } path ? Path.GetFullPath(path) : null,
                TrustAny = choice.TrustsAny,
            };
            file.Write(saved);
            var word = Shell.Word(context);
            host.Output.WriteLine(saved.Current == context
                ? $"saved context {context}, which is the current one"
                : $"saved context {context}; commands go there only with --context {word}, or after rocketmq context use {word}");
            if (choice.AccessKey is null) NoteUnsaved(host, ConnectionChoice.AccessKeyVariable, "--access-key");
            if (choice.SecretKey is null) NoteUnsaved(host, ConnectionChoice.SecretKeyVariable, "--secret-key");
            return ToolExit.Success;
        });
        return command;
    }

    private static void NoteUnsaved(ToolHost host, string variable, string option)
    {
        if (string.IsNullOrEmpty(host.Variable(variable))) return;
        host.Errors.WriteLine($"the context doesn't keep {variable}; set it for each command, or save it with {option}");
    }

    private static Command Forget(ToolHost host, ContextFile file)
    {
        var name = NameArgument(file);
        var broker = new Argument<string>("broker") { Description = "The broker group" };
        var command = new Command("forget", "Stops expecting a broker group that was removed from a saved cluster") { name, broker };
        command.SetAction(line =>
        {
            var (context, group) = (line.GetValue(name)!, line.GetValue(broker)!);
            ReadWith(file, context);
            if (!ConnectionChoice.GroupsOf(host, context).Forget(group))
                throw ToolException.NotFound($"context {context} remembers no broker group {group}; see rocketmq context list");
            host.Output.WriteLine($"context {context} has forgotten broker group {group}, until a command sees it running");
            return ToolExit.Success;
        });
        return command;
    }

    private static Argument<string> NameArgument(ContextFile file)
    {
        var name = new Argument<string>("name") { Description = "The saved cluster" };
        name.CompletionSources.Add(_ => file.Read().Contexts.Keys.Select(static one => new CompletionItem(one)));
        return name;
    }

    private static SavedContexts ReadWith(ContextFile file, string context)
    {
        var saved = file.Read();
        return saved.Contexts.ContainsKey(context) ? saved
            : throw ToolException.NotFound($"there is no context {context}; see rocketmq context list");
    }

    private static Command Change(
        ToolHost host, ContextFile file, string verb, string summary, Func<SavedContexts, string, SavedContexts> change, string did)
    {
        var name = NameArgument(file);
        var command = new Command(verb, summary) { name };
        command.SetAction(line =>
        {
            var context = line.GetValue(name)!;
            file.Write(change(ReadWith(file, context), context));
            host.Output.WriteLine($"rocketmq {did} context {context}");
            if (ConnectionChoice.OverriddenContext(host) is { } warning) host.Errors.WriteLine("rocketmq: " + warning);
            return ToolExit.Success;
        });
        return command;
    }
}
