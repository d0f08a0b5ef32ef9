using RocketAspire.Client.Admin;

namespace RocketAspire.Operations;

/// <summary>Works on many items, a few at a time, and reports each as progress. The first failure ends the work.</summary>
internal static class ItemRequests
{
    /// <summary>Returns the answers in the order of the items.</summary>
    public static Task<TAnswer[]> AskEachAsync<TItem, TAnswer>(
        this OperationContext call, IEnumerable<TItem> items, Func<TItem, Task<TAnswer>> ask) => FewAtATime.SelectAsync(items, async item =>
        {
            var answer = await ask(item).ConfigureAwait(false);
            call.Advance();
            return answer;
        }, call.Token);

    public static Task ChangeEachAsync<TItem>(this OperationContext call, IEnumerable<TItem> items, Func<TItem, Task> change) =>
        call.AskEachAsync(items, async item =>
        {
            await change(item).ConfigureAwait(false);
            return item;
        });
}
