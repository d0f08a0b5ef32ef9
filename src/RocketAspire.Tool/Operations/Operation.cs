using RocketAspire.Client;
using RocketAspire.Operations;
using RocketAspire.Tool.Connections;
using RocketAspire.Tool.Output;

namespace RocketAspire.Tool.Operations;

/// <summary>
/// Something that people and assistants can do with a cluster. The command line and MCP both offer the operations of <see
/// cref="OperationCatalogue"/>, so that neither has one that the other lacks.
/// </summary>
/// <remarks>
/// People and assistants also get the same checks and errors, and a new operation has a dry run from the start. Commands such as up,
/// publish, restart and context aren't operations; MCP adds only doctor.
/// </remarks>
internal sealed record Operation(string Noun, string Verb, string Summary, Func<OperationCall, Task<IAnswer>> RunAsync)
{
    /// <summary>Creates an operation that changes something. Its preview and its run share the checks of <paramref name="plan"/>.</summary>
    public Operation(string noun, string verb, string summary, Func<OperationCall, Task<Proposal>> plan)
        : this(noun, verb, summary, call => plan(call).ApplyAsync()) =>
        PreviewAsync = async call => await (await plan(call)).PreviewAsync();

    /// <summary>An operation that names a topic or a group also takes a namespace.</summary>
    public IReadOnlyList<Input> Inputs
    {
        get;
        init => field = value.Any(static one => one.Subject is InputSubject.Topic or InputSubject.Group)
            ? [.. value, Operations.Inputs.Namespace]
            : value;
    } = [];

    /// <summary>
    /// Tells what the operation would change, per queue where it loses or repeats messages, and changes nothing. Null: it only reads.
    /// </summary>
    public Func<OperationCall, Task<IAnswer>>? PreviewAsync { get; init; }

    /// <summary>Goes on until the user stops it, which only a terminal can.</summary>
    public bool IsEndless { get; init; }

    /// <summary>It uses files or standard streams of the command line's process, so assistants don't get it.</summary>
    public bool IsLocal { get; init; }

    /// <summary>Returns the account that signs when the user gives none.</summary>
    public Func<InputValues, AclCredentials?>? DefaultAccount { get; init; }

    public bool IsChange => PreviewAsync is not null;

    /// <summary>A slave knows messages and clients too, so its answer to a search gets a note, and is no gap.</summary>
    public AnswerNeeds Needs => (Noun, Verb) switch
    {
        ("message", "find" or "show" or "trace") or ("group", "clients" or "client") => AnswerNeeds.EachGroup,
        _ => IsChange ? AnswerNeeds.Nothing : AnswerNeeds.EachMaster,
    };

    /// <summary>It changes all brokers. A message that is sent follows its topic's route, as any producer's does.</summary>
    public bool NeedsOneCluster => IsChange && (Noun is "topic" or "group" or "offset" or "account" or "broker" || Verb == "resend");
}
