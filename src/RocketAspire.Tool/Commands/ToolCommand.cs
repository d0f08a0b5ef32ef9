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
            if (UnknownWord(line) is { } unknown) throw Refusal(line, unknown);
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

    /// <summary>An argument would take a misspelled option for its value. Only behind <c>--</c> is such a word a value.</summary>
    private static string? UnknownWord(ParseResult line)
    {
        var values = line.CommandResult.Children.OfType<ArgumentResult>().SelectMany(static argument => argument.Tokens);
        var beforeDashes = line.Tokens.TakeWhile(static token => token.Type != TokenType.DoubleDash);
        var misspelled = beforeDashes.Intersect(values).FirstOrDefault(static token => token.Value is ['-', '-', >= 'A' and <= 'z', ..]);
        if (misspelled is not null) return misspelled.Value;
        return line is { Action: ParseErrorAction, UnmatchedTokens: [var unmatched, ..] } ? unmatched : null;
    }

    private static ToolException Refusal(ParseResult line, string word)
    {
        var known = word.StartsWith('-')
            ? Commands(line).SelectMany(static one => one.Options).Select(static option => option.Name)
            : line.CommandResult.Command.Subcommands.Select(static one => one.Name);
        var advice = UnknownKeys.Nearest(word, known) is { } near ? $"did you mean {near}?" : $"see {Path(line)} --help";
        return ToolException.WrongArgument($"{Path(line)} knows no '{word}'; {advice}");
    }

    /// <summary>A command without its verb gets the list of verbs, and a wrong value one line.</summary>
    private static async Task<int> ExplainAsync(ParseResult line, ToolHost host)
    {
        var command = line.CommandResult.Command;
        if (command.Subcommands.Count > 0 && command.Action is null)
        {
            await command.Parse(["--help"]).InvokeAsync(new InvocationConfiguration { Output = host.Errors, Error = host.Errors });
            return ToolExit.WrongArguments;
        }

        // A list of allowed values has a row for each.
        var rows = line.Errors[0].Message.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        var problem = $"{rows[0].TrimEnd('.')} {string.Join(", ", rows[1..])}".TrimEnd();
        throw ToolException.WrongArgument($"{problem}; see {Path(line)} --help");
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
