global using Proposal = RocketAspire.Operations.PlannedChange<RocketAspire.Tool.Output.IAnswer, RocketAspire.Tool.Output.IAnswer>;
using RocketAspire.Operations;
using RocketAspire.Tool.Output;

namespace RocketAspire.Tool.Operations;

/// <summary>Gives a planned change the answers that the tool prints for its preview and its result.</summary>
internal static class Proposals
{
    public static Proposal Present(this PlannedChange change, string preview, IAnswer result) =>
        change.Present(new AnswerFacts(preview), result);

    public static Proposal Present(this PlannedChange change, IAnswer preview, IAnswer result) =>
        new(() => Task.FromResult(preview), () => ApplyAsync(change, result));

    public static Proposal Present<T>(this PlannedChange<T> change, Func<T, IAnswer> preview, IAnswer result) =>
        new(async () => preview(await change.PreviewAsync()), () => ApplyAsync(change, result));

    /// <summary>For a change whose result is its preview, confirmed by the nodes.</summary>
    public static Proposal PresentBoth<T>(this PlannedChange<T> change, Func<T, IAnswer> preview, Func<T, IAnswer> result) =>
        new(async () => preview(await change.PreviewAsync()),
            async () => await ApplyAsync(change, result(await change.PreviewAsync())));

    public static Proposal Present<T, TResult>(
        this PlannedChange<T, TResult> change, Func<T, IAnswer> preview, Func<TResult, IAnswer> result) =>
        new(async () => preview(await change.PreviewAsync()),
            async () => result(await change.ApplyAsync()));

    private static async Task<IAnswer> ApplyAsync(PlannedChange change, IAnswer result)
    {
        await change.ApplyAsync();
        return result;
    }
}
