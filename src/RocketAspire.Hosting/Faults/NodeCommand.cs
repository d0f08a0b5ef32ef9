using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Client;
using RocketAspire.Hosting.Nodes;
using RocketAspire.Hosting.Workarounds;

namespace RocketAspire.Hosting.Faults;

/// <param name="Done">One sentence for people.</param>
/// <param name="Details">The result for programs, in JSON.</param>
internal sealed record CommandOutcome(string Done, params IEnumerable<KeyValuePair<string, JsonNode?>> Details)
{
    /// <summary>Whether the command has run to its end, and has found a fault.</summary>
    public bool HasFailed { get; init; }

    /// <summary>The details as lines for people, when users run the command for them; otherwise null.</summary>
    public IReadOnlyList<string>? Table { get; init; }
}

/// <param name="Name">The name that tools and tests use.</param>
/// <param name="Display">The label of its button.</param>
/// <param name="Run">
/// Runs the command. It throws <see cref="InvalidOperationException"/> or <see cref="RocketMQSettingException"/> with the reason.
/// </param>
/// <param name="IsEnabled">Whether the dashboard offers the command for a resource in this state. Only its button depends on it.</param>
internal sealed record NodeCommand(
    string Name,
    string Display,
    string Description,
    Func<ExecuteCommandContext, Task<CommandOutcome>> Run,
    Func<CustomResourceSnapshot, bool> IsEnabled
)
{
    public const string Kill = "kill";
    public const string Pause = "pause";
    public const string Resume = "resume";
    public const string Isolate = "isolate";
    public const string Heal = "heal";

    // Node names and apostrophes stay readable in a terminal.
    private static readonly JsonSerializerOptions Readable = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
    private static readonly JsonSerializerOptions Indented = new(Readable) { WriteIndented = true };

    /// <summary>
    /// The question that the dashboard asks for confirmation. A command with arguments needs none, because it opens a dialog.
    /// </summary>
    public string? Confirmation { get; init; }

    public string? Icon { get; init; }

    public IReadOnlyList<ICommandArgument> Arguments { get; init; } = [];

    /// <summary>Where Aspire lists the command. It works by name also where it isn't listed.</summary>
    public ResourceCommandVisibility Visibility { get; init; } = ResourceCommandVisibility.UI | ResourceCommandVisibility.Api;

    /// <summary>A command of this name that the AppHost added stays instead.</summary>
    public void AddTo(IResourceBuilder<IRocketMQNode> node) =>
        (this with { Run = context => RunOnAsync(node.Resource, context) }).Add(node);

    /// <inheritdoc cref="AddTo"/>
    public void Add<T>(IResourceBuilder<T> resource)
        where T : IResource
    {
        if (resource.Resource.Annotations.OfType<ResourceCommandAnnotation>().Any(command => command.Name == Name)) return;
        resource.WithCommand(
            Name,
            Display,
            ExecuteAsync,
            new CommandOptions
            {
                Description = Description,
                IconName = Icon,
                ConfirmationMessage = Confirmation,
                Arguments = [.. Arguments.Select(static a => a.Input)],
                ValidateArguments = Arguments.Count == 0 ? null : ValidateAsync,
                Visibility = Visibility,
                UpdateState = context => IsEnabled(context.ResourceSnapshot) ? ResourceCommandState.Enabled : ResourceCommandState.Disabled,
            }
        );
    }

    /// <summary>Kill, pause and resume, with what they do to a node of this kind.</summary>
    public static IEnumerable<NodeCommand> OfRun(IRocketMQNode node, Effect kill, Effect pause, Effect resume) =>
    [
        new(Kill, "Kill", kill.Description, kill.Run, static shown => shown.IsRunning) { Confirmation = $"Kill {node.Name}?" },
        new(Pause, "Pause", pause.Description, pause.Run, shown => shown.IsRunning && !node.State.IsPaused)
        {
            Confirmation = $"Pause {node.Name}?",
        },
        new(Resume, "Resume", resume.Description, resume.Run, shown => shown.IsRunning && node.State.IsPaused),
    ];

    /// <summary>Returns when Aspire has seen the end, because the node can start again only then.</summary>
    /// <param name="kill">Throws <see cref="InvalidOperationException"/> when it has no effect.</param>
    public static async Task KillAsync(IRocketMQNode node, ExecuteCommandContext context, Func<Task> kill)
    {
        var before = node.State;
        // A probe may miss the node before the kill returns.
        node.Cluster.NodeStates.NoteKilled(node, wasKilled: true);
        try
        {
            await kill().ConfigureAwait(false);
        }
        catch (InvalidOperationException)
        {
            node.Cluster.NodeStates.NoteKilled(node, before.WasKilled);
            throw;
        }

        var feed = ClusterParts.Of(context.Services, node.Cluster).Feed;
        await feed.WaitAsync(node, IsOver, context.CancellationToken).ConfigureAwait(false);

        bool IsOver(NodeReport report) => report.Phase != NodePhase.Running || report.Run != before.Run;
    }

    /// <summary>
    /// The dashboard opens a table as text. People and programs share Aspire's command line tool, so its JSON has the table in lines.
    /// </summary>
    private static CommandResultData DataOf(CommandOutcome outcome, ExecuteCommandContext context)
    {
        var answer = new JsonObject([KeyValuePair.Create<string, JsonNode?>("done", outcome.Done), .. outcome.Details]);
        if (outcome.Table is not { } table) return new() { Value = answer.ToJsonString(Readable), Format = CommandResultFormat.Json };
        // Aspire offers interactions only to a command that the dashboard has started.
        if (context.Services.GetRequiredService<IInteractionService>().IsAvailable)
            return new() { Value = string.Join('\n', table), Format = CommandResultFormat.Text, DisplayImmediately = true };
        answer["table"] = JsonSerializer.SerializeToNode(table);
        return new() { Value = answer.ToJsonString(Indented), Format = CommandResultFormat.Json, DisplayImmediately = true };
    }

    /// <summary>Returns when the states and the health of the cluster show the command's effect.</summary>
    private async Task<CommandOutcome> RunOnAsync(IRocketMQNode node, ExecuteCommandContext context)
    {
        var parts = ClusterParts.Of(context.Services, node.Cluster);
        parts.Feed.CatchUp(node);
        // Aspire also runs a disabled command when a program calls it.
        if (!node.State.IsRunning)
            throw new InvalidOperationException($"{node.Name} doesn't run, so '{Name}' has no effect; 'start' starts it");

        var outcome = await Run(context).ConfigureAwait(false);
        // Aspire computes the states of the buttons again at each update.
        var notifications = context.Services.GetRequiredService<ResourceNotificationService>();
        await notifications.PublishUpdateAsync(node, context.ResourceName, static shown => shown).ConfigureAwait(false);
        await parts.RefreshAsync(node, context.CancellationToken).ConfigureAwait(false);
        await parts.ShowAsync(context.CancellationToken).ConfigureAwait(false);
        return outcome;
    }

    private async Task<ExecuteCommandResult> ExecuteAsync(ExecuteCommandContext context)
    {
        foreach (var (name, problem) in Problems(context.Arguments)) return CommandResults.Failure($"{name}: {problem}");
        try
        {
            var outcome = await Run(context).ConfigureAwait(false);
            var data = DataOf(outcome, context);
            return outcome.HasFailed ? CommandResults.Failure(outcome.Done, data) : CommandResults.Success(outcome.Done, data);
        }
        catch (Exception e) when (e is InvalidOperationException or RocketMQSettingException or TimeoutException or RocketMQException
            or IOException)
        {
            return CommandResults.Failure(e.Message);
        }
    }

    /// <summary>
    /// The dashboard and the command line tool show these errors beside the arguments. Callers in code get only the message of the result,
    /// and Aspire's doesn't tell the errors; without a dashboard the command itself refuses the arguments and says why.
    /// </summary>
    private Task ValidateAsync(InputsDialogValidationContext context)
    {
        if (!context.Services.GetRequiredService<IInteractionService>().IsAvailable) return Task.CompletedTask;
        foreach (var (name, problem) in Problems(context.Inputs)) context.AddValidationError(name, problem);
        return Task.CompletedTask;
    }

    private IEnumerable<(string Name, string Problem)> Problems(InteractionInputCollection arguments) =>
        from argument in Arguments
        let problem = argument.Check(arguments.TryGetByName(argument.Input.Name, out var given) ? given.Value : null)
        where problem is not null
        select (argument.Input.Name, problem);

    public sealed record Effect(string Description, Func<ExecuteCommandContext, Task<CommandOutcome>> Run);
}
