namespace RocketAspire.Operations;

/// <summary>A change that has passed its checks. The cluster stays unchanged until <paramref name="ApplyAsync"/> runs.</summary>
internal record PlannedChange(Func<Task> ApplyAsync);

/// <summary>A planned change whose effect <paramref name="PreviewAsync"/> reads from the cluster without changing it.</summary>
internal sealed record PlannedChange<TEffect>(Func<Task<TEffect>> PreviewAsync, Func<Task> ApplyAsync) : PlannedChange(ApplyAsync);

internal sealed record PlannedChange<TEffect, TResult>(Func<Task<TEffect>> PreviewAsync, Func<Task<TResult>> ApplyAsync);

internal static class PlannedChanges
{
    public static async Task ApplyAsync<TPlan>(this Task<TPlan> plan) where TPlan : PlannedChange =>
        await (await plan.ConfigureAwait(false)).ApplyAsync().ConfigureAwait(false);

    public static async Task<TResult> ApplyAsync<TEffect, TResult>(this Task<PlannedChange<TEffect, TResult>> plan) =>
        await (await plan.ConfigureAwait(false)).ApplyAsync().ConfigureAwait(false);
}
