using System.Runtime.ExceptionServices;
using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Client.Common;
using RocketAspire.Client.Messages;
using RocketAspire.Operations;
using RocketAspire.Tool.Connections;
using RocketAspire.Tool.Output;

namespace RocketAspire.Tool.Operations;

internal sealed record OperationCall : OperationContext
{
    /// <param name="host">Null for an assistant, whose standard streams belong to its protocol.</param>
    public OperationCall(ClusterSession session, InputValues values, ToolHost? host, CancellationToken token)
        : base(session.Connection, session.Admin, session.Reader, "ROCKETMQ_TOOL", token) =>
            (Session, Values, Host, Note) = (session, values, host, session.AddNote);

    public ClusterSession Session { get; }

    public InputValues Values { get; }

    public ToolHost? Host { get; }

    /// <summary>Whether each node has answered so far, and each broker group has a master.</summary>
    public bool IsComplete => Session.Gaps.Count == 0;

    /// <summary>Returns the default of the type when the value isn't given.</summary>
    public T? Get<T>(Input<T> input) => All(input) is [var value, ..] ? value : default;

    public T Need<T>(Input<T> input) => All(input)[0];

    public IReadOnlyList<T> All<T>(Input<T> input) => [.. Values.Find(input.Name)
        .Select(text => input.Subject is InputSubject.Topic or InputSubject.Group ? Namespaces.Wrap(Get(Inputs.Namespace), text) : text)
        .Select(input.Parse)];

    /// <summary>Returns the pairs of an input by their names.</summary>
    public Dictionary<string, string> Table(Input<KeyValuePair<string, string>> input) =>
        All(input).CountBy(static pair => pair.Key).FirstOrDefault(static name => name.Value > 1).Key is { } twice
            ? throw ToolException.WrongArgument($"{input.Name}: {twice} is given twice")
            : All(input).ToDictionary(StringComparer.Ordinal);

    public bool Has(Input input) => Values.Find(input.Name).Count > 0;

    /// <summary>Whether a list shows this name; false for a name outside of the given namespace.</summary>
    public bool IsInNamespace(string name) => Get(Inputs.Namespace) is not { } space || Namespaces.Unwrap(space, name) != name;

    /// <summary>Runs the operation or its preview, and notes the missing groups and masters that are no gaps of its answer.</summary>
    public async Task<IAnswer> RunAsync(Operation operation, bool isPreview = false)
    {
        // The change of an account fails only at its end, so its preview must show the gaps.
        Session.Needs = isPreview && operation.Noun == "account" ? AnswerNeeds.EachMaster : operation.Needs;
        try
        {
            // A named broker belongs to one cluster.
            await Lookup.ClusterAsync(this, operation.NeedsOneCluster && Values.Find("broker").Count == 0, Values.Find("broker"));
            var answer = await (isPreview ? operation.PreviewAsync!(this) : operation.RunAsync(this));
            foreach (var gap in Session.Missing.ExceptBy(Session.Gaps.Select(static one => one.Subject), static one => one.Subject))
                Note($"the answer doesn't cover {gap.Subject}: {ClusterSession.TextOf(gap.Reason)}");
            return answer;
        }
        catch (Exception e) when (CauseOf(e, operation) is { } cause)
        {
            throw new ToolException(ToolExit.Unreachable, cause, e);
        }
    }

    /// <summary>
    /// Asks each address separately. A silent node becomes a gap; when all are silent, the first failure ends the command.
    /// </summary>
    public async Task<IReadOnlyList<(string Address, T Answer)>> FromEachAsync<T>(IReadOnlyList<string> addresses,
        Func<string, Task<T>> askAsync)
    {
        var answers = addresses.Select(address => (Address: address, Task: askAsync(address))).ToList();
        await ((Task)Task.WhenAll(answers.Select(static one => one.Task))).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var silent = answers.FindAll(static one => one.Task.Exception?.InnerException is { } cause && Failures.IsTransport(cause));
        if (silent.Count == answers.Count) silent.Clear();
        foreach (var (address, task) in silent) Session.AddGap(new(address, task.Exception!.InnerException!));
        return await Task.WhenAll(answers.Except(silent).Select(static async one => (one.Address, await one.Task)));
    }

    /// <summary>
    /// Asks each broker separately. A broker that is silent or refuses becomes a gap of the result. When none answers and one refuses, that
    /// refusal ends the command.
    /// </summary>
    public async Task<IReadOnlyList<(BrokerEndpoint Broker, T? Answer)>> FromEachAsync<T>(
        IEnumerable<BrokerEndpoint> brokers, Func<BrokerEndpoint, Task<T>> askAsync) where T : class?
    {
        var answers = await Task.WhenAll(brokers.Select(async Task<(BrokerEndpoint Broker, T? Answer, Exception? Failure)> (broker) =>
        {
            try
            {
                return (broker, await askAsync(broker), null);
            }
            catch (Exception e) when (Failures.IsTransport(e) || e is RocketMQResponseException)
            {
                return (broker, default, e);
            }
        }));
        var failed = Array.FindAll(answers, static one => one.Failure is not null);
        var refusal = failed.Select(static one => one.Failure).OfType<RocketMQResponseException>().FirstOrDefault();
        if (refusal is not null && failed.Length == answers.Length) ExceptionDispatchInfo.Throw(refusal);
        foreach (var (broker, _, failure) in failed)
            Session.AddGap(new($"{broker.BrokerName} ({broker.Address})", failure!, broker.BrokerName));
        return [.. answers.Select(static one => (one.Broker, one.Answer))];
    }

    /// <summary>Returns the text of a failure whose real cause is a missing node; null for each other failure.</summary>
    private string? CauseOf(Exception failure, Operation operation)
    {
        if (!IsNotFound(failure)) return CauseOfRefusal(failure);
        // Consumers connect to slaves too, but a slave may lack a message. A wrapped failure concerns the target of a copy.
        var needsMaster = operation.Noun == "message" && failure is ToolException;
        var missing = Session.Missing.Where(gap => needsMaster || !gap.HasStandIn).Select(AnswerGap.Of);
        var first = missing.Concat(Session.Gaps).FirstOrDefault();
        return first is null ? null : $"the nodes that answer don't have it, but it may be on {first.Text}";
    }

    private bool IsNotFound(Exception failure)
    {
        if (failure is ToolException wrapper)
            return wrapper.ExitCode == ToolExit.NotFound && wrapper.InnerException is not OperationException;
        if (failure is not OperationException refused) return false;
        if (refused.Refusal != Refusals.NoQueue) return refused.Refusal == Refusals.NoClient;
        var group = refused.Values[2];
        return Session.Gaps.Any(gap => gap.IsWholeGroup && gap.Group == group);
    }

    /// <summary>A slave that stands in for its master refuses with misleading reasons.</summary>
    private string? CauseOfRefusal(Exception failure)
    {
        var refused = failure as RocketMQResponseException ?? failure.InnerException as RocketMQResponseException;
        if (refused is null || FailureText.Of(refused)!.ExitCode == ToolExit.NotPermitted) return null;
        if (Session.LastView is not { } view) return null;
        var name = view.Nodes.FirstOrDefault(one => one.Address == refused.Address)?.BrokerName;
        if (name is null) return null;
        var hasMaster = view.Only([name]).Masters.Count > 0;
        if (hasMaster) return null;

        var cause = $"broker group {name} has no master, and its slave can't stand in; {ClusterGap.MasterAdvice}";
        return failure is ToolException ? failure.Message.Replace(FailureText.Of(refused)!.Message, cause) : cause;
    }
}

internal sealed class InputValues(IReadOnlyDictionary<string, IReadOnlyList<string>> values)
{
    public IReadOnlyList<string> Find(string name) => values.GetValueOrDefault(name) ?? [];

    /// <summary>Finds wrong and missing values before anything is sent.</summary>
    /// <param name="readsInput">Standard input or a file can supply a missing value.</param>
    /// <exception cref="ToolException">One line names the value and what is allowed.</exception>
    public void Check(IEnumerable<Input> inputs, Func<Input, string> shown, bool readsInput = false)
    {
        foreach (var input in inputs)
        {
            var texts = Find(input.Name);
            // A message's body may consist of spaces.
            var isMissing = texts.All(text => input.TakesInput ? text.Length == 0 : string.IsNullOrWhiteSpace(text));
            if (input.IsRequired && isMissing && !(input.TakesInput && readsInput))
                throw ToolException.WrongArgument($"{shown(input)} is missing");
            foreach (var text in texts)
            {
                try
                {
                    input.Check(text);
                }
                catch (FormatException e)
                {
                    throw new ToolException(ToolExit.WrongArguments, $"{shown(input)}: {e.Message}", e);
                }
            }
        }
    }
}
