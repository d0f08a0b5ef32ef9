using System.Collections.Concurrent;
using System.Text.Json;
using ModelContextProtocol;
using ModelContextProtocol.Protocol;
using ModelContextProtocol.Server;
using RocketAspire.Tool.Connections;
using RocketAspire.Tool.Operations;
using RocketAspire.Tool.Output;

namespace RocketAspire.Tool.Mcp;

/// <summary>Offers the operations to assistants. Reading works at once; a change is made only after its preview.</summary>
/// <remarks>The preview shows an assistant which messages are lost or repeated before it acts.</remarks>
/// <param name="allowsChanges">Whether operations that change something are offered.</param>
internal sealed class ClusterTools(ChosenCluster cluster, bool allowsChanges, TimeProvider time)
{
    /// <summary>A longer answer would fill an assistant's memory with one call.</summary>
    private const int MostCharacters = 100_000;

    private const int MostOfBody = 10_000;

    private static readonly TimeSpan PreviewLife = TimeSpan.FromMinutes(5);

    private readonly Dictionary<string, Operation> _operations = OperationCatalogue.All.Append(DoctorOperation.Instance)
        .Where(operation => !operation.IsEndless && !operation.IsLocal && (allowsChanges || !operation.IsChange))
        .ToDictionary(ToolSchema.NameOf, StringComparer.Ordinal);

    // The previewed changes, by tool and values.
    private readonly ConcurrentDictionary<string, Preview> _previewed = new(StringComparer.Ordinal);

    public McpServerOptions ToServerOptions(string version) => new()
    {
        ServerInfo = new Implementation { Name = "rocketmq", Version = version },
        ServerInstructions = $"Inspects the RocketMQ cluster {cluster.Name}. " + (allowsChanges
            ? "Each tool that changes something first tells its effect; tell the user before you repeat the call with confirm=true."
            : "It can't change anything; for that its user starts it with --allow-changes."),
        Capabilities = new ServerCapabilities { Tools = new ToolsCapability() },
        Handlers = new McpServerHandlers
        {
            ListToolsHandler = (_, _) => ValueTask.FromResult(new ListToolsResult { Tools = [.. _operations.Values.Select(Describe)] }),
            CallToolHandler = (request, cancellationToken) => CallAsync(request.Params!, cancellationToken),
        },
    };

    private static ModelContextProtocol.Protocol.Tool Describe(Operation operation) => new()
    {
        Name = ToolSchema.NameOf(operation),
        Description = operation.IsChange ? $"{operation.Summary} Without confirm=true it only tells the effect." : operation.Summary,
        InputSchema = ToolSchema.Of(operation),
        Annotations =
            new ToolAnnotations { ReadOnlyHint = !operation.IsChange, DestructiveHint = operation.IsChange, OpenWorldHint = false },
    };

    private async ValueTask<CallToolResult> CallAsync(CallToolRequestParams request, CancellationToken cancellationToken)
    {
        if (!_operations.TryGetValue(request.Name, out var operation))
        {
            var advice = allowsChanges ? "" : "; tools that change something need --allow-changes";
            throw new McpProtocolException($"there is no tool {request.Name}{advice}", McpErrorCode.InvalidParams);
        }

        try
        {
            var values = ToolSchema.Read(operation, request.Arguments);
            await using var session = (cluster with { Expect = [.. cluster.Expect, .. values.Find(ToolSchema.Expect.Name)] }).Open();
            var call = new OperationCall(session, values, null, cancellationToken);
            return operation.IsChange
                ? await ChangeAsync(operation, call, request)
                : Result(Text(await call.RunAsync(operation), session));
        }
        catch (Exception e) when (FailureText.Of(e) is not null)
        {
            return Result(FailureText.Of(e)!.Message, isError: true);
        }
    }

    private async Task<CallToolResult> ChangeAsync(Operation operation, OperationCall call, CallToolRequestParams request)
    {
        var key = KeyOf(request);
        var isConfirmed = request.Arguments?.TryGetValue(ToolSchema.Confirm, out var confirm) == true
            && confirm.ValueKind == JsonValueKind.True;
        // Each preview allows one change, so that a repeated call doesn't send or delete twice unnoticed.
        if (!_previewed.TryRemove(key, out var before) && isConfirmed)
            throw ToolException.WrongArgument("this change's effect wasn't told yet: first call without confirm and with the same values");
        var effect = await call.RunAsync(operation, isPreview: true);
        var now = new Preview(time.GetUtcNow(), (effect as AnswerFacts)?.Stake, JsonText.Of(effect))
        {
            IsCounted = effect is not AnswerFacts { Loss.MayBeMore: true },
        };
        var reason = !isConfirmed ? null
            : now.At - before!.At > PreviewLife ? "The preview has expired. "
            : !before.Covers(now) ? "The effect has changed since the preview. "
            : null;
        if (isConfirmed && reason is null)
        {
            var result = await call.RunAsync(operation);
            var isDone = call.IsComplete && call.Session.ExitCode == ToolExit.Success;
            return Result(Text(result, call.Session, isChange: true), isError: !isDone);
        }

        _previewed[key] = now;
        return Result(
            $"{reason}Nothing has changed yet. Effect:\n{Text(effect, call.Session, isChange: true)}\n"
                + "To make this change, repeat the call with confirm=true.",
            isError: isConfirmed);
    }

    private static string KeyOf(CallToolRequestParams request) =>
        request.Name + string.Concat((request.Arguments ?? new Dictionary<string, JsonElement>())
            .Where(static pair => pair.Key != ToolSchema.Confirm).OrderBy(static pair => pair.Key, StringComparer.Ordinal)
            .Select(static pair => $"\n{pair.Key}={pair.Value.GetRawText()}"));

    /// <summary>Leaves out rows until the answer is short enough, so that it stays valid JSON.</summary>
    private static string Text(IAnswer answer, ClusterSession session, bool isChange = false)
    {
        if (isChange && answer is AnswerFacts facts) facts.With("cluster", session.Name);
        var limits = new JsonLimits(int.MaxValue, MostOfBody);
        var text = JsonText.Of(answer, limits);
        for (var rows = 4096; text.Length > MostCharacters && rows > 0; rows /= 2)
            text = JsonText.Of(answer, limits = limits with { Rows = rows });
        List<string> lines = [text, .. session.Notes.Select(static note => "Note: " + note)];
        if (limits.Rows != int.MaxValue) lines.Add($"Each list is cut after {limits.Rows} rows: ask for less, such as by filter or max.");
        var gaps = session.Gaps.Select(static gap => gap.Text).ToList();
        if (gaps.Count > 0) lines.Add($"Incomplete, because these nodes don't answer or refuse: {string.Join("; ", gaps)}");
        return string.Join('\n', lines);
    }

    private static CallToolResult Result(string text, bool isError = false) =>
        new() { Content = [new TextContentBlock { Text = text }], IsError = isError };

    /// <param name="Stake">See <see cref="AnswerFacts.Stake"/>.</param>
    private sealed record Preview(DateTimeOffset At, long? Stake, string Text)
    {
        /// <summary>False when the stake is only a lower limit.</summary>
        public bool IsCounted { get; init; }

        /// <summary>The figures of a busy topic never stand still, so a tenth more lost or repeated messages is the same effect.</summary>
        public bool Covers(Preview now) =>
            (now.IsCounted || !IsCounted) && (Stake is { } stake ? now.Stake <= stake + (stake / 10) : now.Text == Text);
    }
}
