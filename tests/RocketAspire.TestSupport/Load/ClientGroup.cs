using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using RocketAspire.Client;

namespace RocketAspire.TestSupport.Load;

/// <summary>An application's consumer group, which gets the messages of a <see cref="ClientLoad"/> from the first one.</summary>
public sealed class ClientGroup : IAsyncDisposable
{
    private readonly ConcurrentDictionary<string, bool> _received = new(StringComparer.Ordinal);
    private readonly ConcurrentQueue<(string Line, int Number)> _firsts = [];
    private readonly List<RocketMQConsumer> _members = [];
    private readonly ClientLoad _load;
    private readonly RocketMQConsumerOptions _options;

    private ClientGroup(ClientLoad load, string name, bool isOrdered)
    {
        _load = load;
        _options = new()
        {
            NameServers = load.NameServers,
            Group = $"{load.Topic}-{name}",
            Subscriptions = [load.Topic],
            ConsumeFromWhere = ConsumeFromWhere.FirstOffset,
            Orderly = isOrdered,
        };
    }

    public static async Task<ClientGroup> StartAsync(ClientLoad load, string name, int members = 1, bool isOrdered = false)
    {
        var group = new ClientGroup(load, name, isOrdered);
        for (var member = 0; member < members; member++)
            group._members.Add(await RocketMQConsumer.StartAsync(group._options, group.HandleAsync, TestContext.Current.CancellationToken));
        return group;
    }

    /// <summary>Waits for each message that was acknowledged before this call. An ordered group must get them in their order.</summary>
    public async Task GetsAllAsync()
    {
        var sent = _load.Acknowledged;
        try
        {
            await Eventually.TrueAsync("all messages", () => sent.All(_received.ContainsKey), Pace.Limit);
        }
        catch (TimeoutException)
        {
            var missing = sent.Where(text => !_received.ContainsKey(text)).ToList();
            Assert.Fail($"{_options.Group} lacks {missing.Count} of {sent.Count} messages: {string.Join(", ", missing.Take(20))}");
        }

        if (_options.Orderly != true) return;
        foreach (var line in _firsts.GroupBy(static first => first.Line, static first => first.Number))
            Assert.True(line.SequenceEqual(line.Order()), $"{line.Key}: messages came out of order");
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var member in _members) await member.DisposeAsync();
    }

    private ValueTask<ConsumeResult> HandleAsync(RocketMQReceivedMessage message, CancellationToken cancellationToken)
    {
        var text = Encoding.UTF8.GetString(message.Body.Span);
        var dash = text.IndexOf('-');
        if (_received.TryAdd(text, true))
            _firsts.Enqueue(($"{message.Queue} sender {text[..dash]}", int.Parse(text.AsSpan(dash + 1), CultureInfo.InvariantCulture)));
        return new(ConsumeResult.Success);
    }
}
