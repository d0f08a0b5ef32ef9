namespace RocketAspire.Broker.Simulation.Model;

/// <summary>Knows which lite topics certainly live, and releases the broker from the messages of the others.</summary>
/// <param name="expire">Whether lite topics expire at all.</param>
internal sealed class LiteLifetimes(BrokerModel model, bool expire)
{
    public const int Minutes = 1;

    private readonly Dictionary<string, SentMessage> _newest = [];

    public IReadOnlyDictionary<string, SentMessage> Living => _newest;

    /// <summary>Call after <see cref="Expire"/>, since the lite topic may have expired while the send was under way.</summary>
    public void Acknowledged(SentMessage message) => _newest[message.LiteTopic!] = message;

    public void Expire(long elapsedMs)
    {
        foreach (var (name, newest) in _newest)
        {
            var isOver = expire && (elapsedMs - newest.SentAt >= Minutes * 60_000 || newest.Damage is not null);
            if (!isOver && !newest.IsOptional) continue;
            _newest.Remove(name);
            foreach (var message in model.Messages.Where(message => message.LiteTopic == name && message.Id <= newest.Id))
                message.IsOptional = true;
        }
    }
}
