using RocketAspire.Tool.Output;

namespace RocketAspire.Tool.Operations;

/// <summary>Asks the user before a change destroys or skips unread messages. An assistant confirms each change anyway.</summary>
internal static class Consent
{
    public static Input<bool> Yes { get; } =
        Inputs.Flag("yes", "don't ask before unread messages are deleted or skipped") with { IsLocal = true };

    /// <summary>Asks about the <see cref="AnswerFacts.Loss"/> of its preview. Its operation needs <see cref="Yes"/>.</summary>
    public static Proposal AskingFirst(this Proposal proposal, OperationCall call) => proposal with
    {
        ApplyAsync = async () =>
        {
            if (call.Host is { } host && !call.Get(Yes)) await DemandAsync(call, host, proposal);
            return await proposal.ApplyAsync();
        },
    };

    private static async Task DemandAsync(OperationCall call, ToolHost host, Proposal proposal)
    {
        var shown = (AnswerFacts)await proposal.PreviewAsync();
        if (shown.Loss.IsNone) return;
        await AskAsync(call, host, shown, preface: "");
        var now = (AnswerFacts)await proposal.PreviewAsync();
        // Only one more question, because a topic with traffic never matches a preview.
        if (now.Loss.Count > shown.Loss.Count) await AskAsync(call, host, now, "Messages still arrive, and they are lost too.\n");
    }

    private static async Task AskAsync(OperationCall call, ToolHost host, AnswerFacts preview, string preface)
    {
        var loss = $"consumers of {call.Session.Name} would lose {preview.Loss}";
        // A pipe may hold the command's own input, so it can't answer a question.
        var mayAsk = host.IsTerminal && !host.IsInputRedirected;
        var question = $"{preface}{preview.Headline}\nThe {loss}. Continue?".ReplaceLineEndings();
        if (mayAsk && await host.ConfirmAsync(question, call.Token)) return;
        throw new ToolException(ToolExit.Failed, $"nothing was changed, because {loss}; look with --dry-run, or accept that with --yes");
    }
}
