namespace RocketAspire.Broker.Simulation.Model;

/// <summary>Knows which lite topics certainly live, and releases the broker from the messages of the others.</summary>
internal sealed class LiteLifetimes(BrokerModel model, bool expire)
{
    public const int Minutes = 1;

    private readonly Dictionary<string, SentMessage> _newest = [];
    private readonly Dictionary<SentMessage, long> _storedBy = [];
    private readonly List<Expiry> _expiries = [];

    public IReadOnlyDictionary<string, SentMessage> Living => _newest;

    /// <summary>Call after <see cref="Expire"/>, since the lite topic may have expired while the send was under way.</summary>
    public void Acknowledged(SentMessage message, long now) => (_newest[message.LiteTopic!], _storedBy[message]) = (message, now);

    public void Expire(long elapsedMs)
    {
        foreach (var (name, newest) in _newest)
        {
            var isOver = expire && (elapsedMs - newest.SentAt >= Minutes * 60_000 || newest.Damage is not null);
            if (!isOver && !newest.IsOptional) continue;
            _newest.Remove(name);
            if (!expire) continue;
            foreach (var message in model.Messages.Where(message => message.LiteTopic == name && message.Id <= newest.Id))
                message.IsOptional = true;
            if (isOver) _expiries.Add(new(newest));
        }
    }

    /// <summary>Call after <see cref="Expire"/>, with the time to which the clock was set back.</summary>
    public void ClockWentBack(long now)
    {
        foreach (var expiry in _expiries) expiry.LooksAlive |= now - _storedBy[expiry.Newest] <= Minutes * 60_000;
        Revive();
    }

    /// <summary>Call after <see cref="Expire"/>, when the node that takes writes has ended.</summary>
    public void IndexLost()
    {
        foreach (var expiry in _expiries) expiry.HasNewIndex = true;
        Revive();
    }

    /// <summary>Expiry has removed the group's progress, and a new index judges the messages in the log by the clock alone.</summary>
    private void Revive()
    {
        var reader = model.Subscriptions.Single(static reader => reader.Reading == Reading.Lite);
        foreach (var newest in _expiries.Where(static expiry => expiry.LooksAlive && expiry.HasNewIndex).Select(static one => one.Newest))
        {
            foreach (var message in model.Messages.Where(message => message.LiteTopic == newest.LiteTopic && message.Id <= newest.Id))
                reader[message].MayRepeat = true;
        }
    }

    private sealed record Expiry(SentMessage Newest)
    {
        public bool LooksAlive { get; set; }

        public bool HasNewIndex { get; set; }
    }
}
