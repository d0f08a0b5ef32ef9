using System.Globalization;
using RocketAspire.Client;
using RocketAspire.Client.Admin;

namespace RocketAspire.Operations;

/// <param name="Admin">For changes: each broker has to answer.</param>
/// <param name="Reader">For queries: it skips silent brokers.</param>
/// <param name="ProducerGroup">The group under which brokers see the messages that operations send.</param>
internal record OperationContext(
    RocketMQConnection Connection, RocketMQAdmin Admin, RocketMQAdmin Reader, string ProducerGroup, CancellationToken Token)
{
    /// <summary>Receives what a user should know about a change that succeeds. It is called on any thread.</summary>
    public Action<string> Note { get; init; } = static _ => { };

    /// <summary>Returns one of <see cref="Notes"/> in the user's language.</summary>
    public Func<string, string> Translate { get; init; } = static text => text;

    /// <summary>Called on any thread after each write or deletion of a change that has many.</summary>
    public Action Advance { get; init; } = static () => { };

    public void NoteThat(string note, params string[] values) => Note(string.Format(CultureInfo.InvariantCulture, Translate(note), values));

    /// <summary>Reads the cluster's brokers and gaps. The caller decides what the gaps mean for it.</summary>
    public Task<BrokerView> ViewAsync() => Admin.Views.ReadAsync(Token);

    /// <summary>Asks for a few items at a time, and returns the answers in their order. The first failure ends the work.</summary>
    public Task<TAnswer[]> AskEachAsync<TItem, TAnswer>(IEnumerable<TItem> items, Func<TItem, Task<TAnswer>> ask) =>
        FewAtATime.SelectAsync(items, async item =>
        {
            var answer = await ask(item).ConfigureAwait(false);
            Advance();
            return answer;
        }, Token);

    public Task ChangeEachAsync<TItem>(IEnumerable<TItem> items, Func<TItem, Task> change) => AskEachAsync(items, async item =>
    {
        await change(item).ConfigureAwait(false);
        return item;
    });
}
