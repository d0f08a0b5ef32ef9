using System.CommandLine;
using System.CommandLine.Completions;
using System.CommandLine.Parsing;
using RocketAspire.Client;
using RocketAspire.Tool.Connections;
using RocketAspire.Tool.Operations;
using RocketAspire.Tool.Output;

namespace RocketAspire.Tool.Commands;

/// <summary>Makes a command of an operation: its inputs become arguments and options.</summary>
internal sealed class OperationCommand(ToolHost host, Operation operation, ConnectionOptions connection, Option<string> output)
{
    private static readonly TimeSpan ReaderInterval = TimeSpan.FromMilliseconds(200);

    private readonly List<(Input Input, Func<ParseResult, IReadOnlyList<string>> Read)> _values = [];
    private readonly Option<bool> _dryRun = new("--dry-run") { Description = "Only show what would change, and which messages are lost or repeated" };

    public static Command Create(ToolHost host, Operation operation, ConnectionOptions connection, Option<string> output)
    {
        var made = new OperationCommand(host, operation, connection, output);
        var command = new Command(operation.Verb, operation.Summary.TrimEnd('.'));
        foreach (var input in operation.Inputs) made.Add(command, input);
        if (operation.IsChange) command.Options.Add(made._dryRun);
        command.SetAction(made.RunAsync);
        return command;
    }

    private void Add(Command command, Input input)
    {
        if (input.IsPositional)
        {
            AddArgument(command, input);
        }
        else if (input.IsFlag)
        {
            var flag = new Option<bool>("--" + input.Name) { Description = Sentence(input) };
            command.Options.Add(flag);
            _values.Add((input, line => line.GetValue(flag) ? ["true"] : []));
        }
        else
        {
            AddOption(command, input);
        }
    }

    private void AddArgument(Command command, Input input)
    {
        var arity = input.IsRequired && !input.TakesInput ? ArgumentArity.ExactlyOne : ArgumentArity.ZeroOrOne;
        Argument argument = input.IsList
            ? new Argument<string[]>(input.Name) { Arity = ArgumentArity.OneOrMore }
            : new Argument<string?>(input.Name) { Arity = arity };
        _values.Add((input, line => TextsOf(line.GetResult(argument))));

        argument.Description = Sentence(input);
        Complete(argument.CompletionSources, input);
        command.Arguments.Add(argument);
    }

    private void AddOption(Command command, Input input)
    {
        Option option = input.IsList ? new Option<string[]>("--" + input.Name) : new Option<string?>("--" + input.Name);
        _values.Add((input, line => TextsOf(line.GetResult(option))));

        option.Description = Sentence(input);
        option.HelpName = input.Choices.Count > 0 ? string.Join('|', input.Choices) : input.IsNumber ? "N" : "VALUE";
        option.Required = input.IsRequired;
        Complete(option.CompletionSources, input);
        command.Options.Add(option);
    }

    private static string[] TextsOf(SymbolResult? given) => [.. given?.Tokens.Select(static token => token.Value) ?? []];

    private void Complete(List<Func<CompletionContext, IEnumerable<CompletionItem>>> sources, Input input)
    {
        if (input.Choices.Count > 0) sources.Add(_ => input.Choices.Select(static choice => new CompletionItem(choice)));
        else if (input.Subject != InputSubject.Other && !input.IsNew) sources.Add(NameCompletion.Of(host, connection, input.Subject));
    }

    private async Task<int> RunAsync(ParseResult line, CancellationToken cancellationToken)
    {
        var given = new InputValues(_values.ToDictionary(static one => one.Input.Name, one => one.Read(line), StringComparer.Ordinal));
        given.Check(operation.Inputs, static input => input.IsPositional ? input.Name : "--" + input.Name, readsInput: true);
        var chosen = connection.Read(line).Resolve(host);
        var account = chosen.Options.Credentials ?? operation.DefaultAccount?.Invoke(given);
        await using var session = (chosen with { Options = chosen.Options with { Credentials = account } }).Open();
        session.GapFound += (node, reason) => Warn($"{node} {Fails(reason)}, so its part is missing: {ClusterSession.TextOf(reason)}");
        session.NoteFound += Warn;
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        if (operation.IsEndless) _ = EndWithReaderAsync(stop);
        var call = new OperationCall(session, given, host, stop.Token);
        var isDry = operation.IsChange && line.GetValue(_dryRun);
        try
        {
            var answer = await call.RunAsync(operation, isDry);
            if (operation.IsChange && answer is AnswerFacts facts) facts.With("cluster", session.Name);
            // The table's own sentence would say that there is nothing.
            if (!call.IsComplete && answer is AnswerTable { Rows.Count: 0 } empty)
                answer = new AnswerTable("the list is unknown, because a node's part is missing", [.. empty.Columns]);
            await new AnswerWriter(host, asJson: line.GetValue(output) == RootCommands.Json).WriteAsync(answer, stop.Token);
        }
        catch (OperationCanceledException) when (operation.IsEndless && stop.IsCancellationRequested)
        {
            return ToolExit.Success;
        }
        finally
        {
            await stop.CancelAsync();
        }

        return call.IsComplete ? session.ExitCode : ToolExit.Unreachable;
    }

    private static string Fails(Exception reason) => reason is RocketMQResponseException ? "refuses" : "doesn't answer";

    private void Warn(string text) => host.Errors.WriteLine("rocketmq: " + CellText.OneLine(text));

    /// <summary>Ends the command when the reader of its output has ended, also while there is nothing to write.</summary>
    private async Task EndWithReaderAsync(CancellationTokenSource stop)
    {
        var token = stop.Token;
        while (!host.IsOutputClosed()) await Task.Delay(ReaderInterval, token);
        await stop.CancelAsync();
    }

    private static string Sentence(Input input) => char.ToUpperInvariant(input.Description[0]) + input.Description[1..];
}
