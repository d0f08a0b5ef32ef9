using System.CommandLine;
using System.CommandLine.Invocation;
using System.CommandLine.Parsing;
using RocketAspire.Platform;
using RocketAspire.Protocol.Config;
using RocketAspire.Tool.Output;

namespace RocketAspire.Tool.Commands;

/// <summary>Runs one command line and turns each failure into one line and an exit code.</summary>
internal static class ToolCommand
{
    public static async Task<int> RunAsync(string[] args, ToolHost host)
    {
        using var signal = new StopSignal();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(host.Stop, signal.Token);
        try
        {
            var root = RootCommands.Create(host);
            if (Suggestions.Find(root, args) is { } words)
            {
                foreach (var word in words) await host.Output.WriteLineAsync(word);
                return ToolExit.Success;
            }

            // A body or a secret may begin with @, which would otherwise name a file of arguments.
            var line = root.Parse(args, new ParserConfiguration { ResponseFileTokenReplacer = null });
            if (line.Action is ParseErrorAction) return await ExplainAsync(line, host);
            var settings = new InvocationConfiguration
            {
                Output = host.Output,
                Error = host.Errors,
                EnableDefaultExceptionHandler = false,
                ProcessTerminationTimeout = null,
            };
            return await line.InvokeAsync(settings, stop.Token);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return ToolExit.Interrupted;
        }
        catch (Exception e) when (FailureText.Of(e) is not null)
        {
            var failure = FailureText.Of(e)!;
            await host.Errors.WriteLineAsync("rocketmq: " + CellText.OneLine(failure.Message));
            return failure.ExitCode;
        }
    }

    /// <summary>A command without its verb gets the list of verbs, and a wrong word one line.</summary>
    private static async Task<int> ExplainAsync(ParseResult line, ToolHost host)
    {
        var command = line.CommandResult.Command;
        var path = Path(line);
        if (line.UnmatchedTokens.Count == 0 && command.Subcommands.Count > 0 && command.Action is null)
        {
            await command.Parse(["--help"]).InvokeAsync(new InvocationConfiguration { Output = host.Errors, Error = host.Errors });
            return ToolExit.WrongArguments;
        }

        // A list of allowed values has a row for each.
        var rows = line.Errors[0].Message.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        var problem = $"{rows[0].TrimEnd('.')} {string.Join(", ", rows[1..])}".TrimEnd();
        var advice = $"see {path} --help";
        if (line.UnmatchedTokens is [var word, ..])
        {
            // An argument takes a misspelled option for its value, which leaves the option's own value over.
            var taken = line.CommandResult.Children.OfType<ArgumentResult>().SelectMany(static argument => argument.Tokens);
            if (!word.StartsWith('-')) word = taken.FirstOrDefault(static one => one.Value is ['-', '-', _, ..])?.Value ?? word;
            var known = word.StartsWith('-')
                ? Commands(line).SelectMany(static one => one.Options).Select(static option => option.Name)
                : command.Subcommands.Select(static one => one.Name);
            problem = $"{path} knows no '{word}'";
            if (UnknownKeys.Nearest(word, known) is { } near) advice = $"did you mean {near}?";
        }

        await host.Errors.WriteLineAsync($"rocketmq: {problem}; {advice}");
        return ToolExit.WrongArguments;
    }

    private static string Path(ParseResult line) =>
        string.Join(' ', Commands(line).Reverse().Select(static command => command is RootCommand ? "rocketmq" : command.Name));

    /// <summary>From the innermost command outwards.</summary>
    private static IEnumerable<Command> Commands(ParseResult line)
    {
        for (SymbolResult? at = line.CommandResult; at is not null; at = at.Parent)
            if (at is CommandResult found) yield return found.Command;
    }
}
