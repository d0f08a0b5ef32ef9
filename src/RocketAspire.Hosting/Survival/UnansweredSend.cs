using Aspire.Hosting.ApplicationModel;
using RocketAspire.Operations;

namespace RocketAspire.Hosting.Survival;

/// <summary>Follows one service's send to a topic, from the hold of its answer to its repetition after the crash.</summary>
internal sealed class UnansweredSend(SurvivalStage stage, IResource service, string topic)
{
    private TopicEnds _mark = new();
    private List<string> _unanswered = [];

    public string Topic => topic;

    public bool IsStored { get; private set; }

    /// <summary>Whether the send is known to be of this service.</summary>
    public bool IsCertain => stage.Roles.KnowsSenderOf(topic) || IsOnlySender;

    private bool IsOnlySender => stage.Roles.SendersOf(topic).Count == 1;

    public async Task HoldAsync(CancellationToken token)
    {
        await stage.Answers.HoldAsync(topic).ConfigureAwait(false);
        _mark = await stage.Traffic.ReadEndsAsync([topic], token).ConfigureAwait(false);
    }

    /// <summary>Sets <see cref="IsStored"/> when a broker has a send of the service.</summary>
    public async Task ReadAsync(CancellationToken token)
    {
        var isReported = IsOnlySender && await stage.Answers.HasAnswerAsync().ConfigureAwait(false);
        IsStored = isReported || (await ReadNewAsync(token).ConfigureAwait(false)).Count > 0;
    }

    /// <summary>Notes the sends that the service has died with. Call it before the brokers answer again.</summary>
    public async Task CloseAsync(CancellationToken token)
    {
        var end = await stage.Traffic.ReadEndsAsync([topic], token).ConfigureAwait(false);
        if (IsCertain) _unanswered = await ReadNewAsync(token).ConfigureAwait(false);
        _mark = end;
    }

    /// <summary>
    /// A service that has accepted an order can't know that the message is stored, so it sends it again. A relay may first wait for its
    /// lease, and the second effect would then come after the round.
    /// </summary>
    /// <returns>Null when each such order has a new message.</returns>
    public async Task<string?> WhyNotRepeatedAsync(CancellationToken token)
    {
        var owed = stage.Ledger.Orders.FindAll(order => order.IsAccepted && _unanswered.Exists(order.Mark.IsIn));
        if (owed.Count == 0) return null;
        var repeated = await ReadNewAsync(token).ConfigureAwait(false);
        var missing = owed.Find(order => !repeated.Exists(order.Mark.IsIn));
        return missing is null ? null : $"{service.Name} hasn't sent order {missing} to topic {topic} again";
    }

    /// <summary>The texts of the service's messages behind the mark.</summary>
    private async Task<List<string>> ReadNewAsync(CancellationToken token)
    {
        var texts = await stage.Traffic.ReadMessagesAsync(topic, _mark, TextIfOwn, token).ConfigureAwait(false);
        return [.. texts.OfType<string>()];

        string? TextIfOwn(StoredMessage message)
        {
            var isOfOtherService = (stage.Roles.OfMessage(message) ?? service) != service;
            return isOfOtherService ? null : OrderMark.TextOf(message);
        }
    }
}
