using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using RocketAspire.Client;

namespace RocketAspire.TestSupport.Load;

/// <summary>An application's producer. Each of its senders sends one numbered message after the other.</summary>
public sealed class ClientLoad : IAsyncDisposable
{
    private const int Senders = 8;

    /// <summary>So many more messages show that a cluster goes on.</summary>
    private const int Some = 200;

    private readonly ConcurrentDictionary<string, bool> _acknowledged = new(StringComparer.Ordinal);
    private readonly CancellationTokenSource _stop = new();
    private readonly RocketMQProducer _producer;
    private readonly Pace _pace = new();
    private readonly Task _senders;
    private volatile string _lastFailure = "none";

    private ClientLoad(RocketMQProducer producer, string nameServers, string topic)
    {
        (_producer, NameServers, Topic) = (producer, nameServers, topic);
        _senders = Task.WhenAll(Enumerable.Range(0, Senders).Select(sender => Task.Run(() => SendAsync(sender), Ct)));
    }

    public string NameServers { get; }

    public string Topic { get; }

    public IReadOnlyCollection<string> Acknowledged => [.. _acknowledged.Keys];

    public static async Task<ClientLoad> StartAsync(string nameServers, string topic) =>
        new(await RocketMQProducer.StartAsync(new() { NameServers = nameServers, Group = "load" }, Ct), nameServers, topic);

    /// <summary>Waits until the cluster has acknowledged some more messages.</summary>
    public async Task GoesOnAsync()
    {
        var before = _acknowledged.Count;
        try
        {
            await _pace.SpeedUpUntilAsync($"{Some} more messages", () => _senders.IsFaulted || _acknowledged.Count >= before + Some);
            if (_senders.IsFaulted) await _senders;
        }
        catch (TimeoutException e)
        {
            throw new TimeoutException($"{e.Message}; {_acknowledged.Count - before} came, and the last failure was: {_lastFailure}", e);
        }
    }

    public async Task StopAsync()
    {
        await _stop.CancelAsync();
        await _senders.WaitAsync(Pace.Limit, Ct);
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _producer.DisposeAsync();
        _stop.Dispose();
    }

    private async Task SendAsync(int sender)
    {
        // Half of the senders go round all queues, and half stay in one.
        var key = sender % 2 == 0 ? null : $"key-{sender}";
        for (var number = 0; !_stop.IsCancellationRequested; number++)
        {
            var text = string.Create(CultureInfo.InvariantCulture, $"{sender}-{number}");
            try
            {
                var result = await _producer.SendAsync(new RocketMQMessage(Topic, Encoding.UTF8.GetBytes(text)) { ShardingKey = key }, Ct);
                if (result.IsAcknowledged) _acknowledged[text] = true;
                else _lastFailure = result.ToString();
            }
            catch (RocketMQException e)
            {
                _lastFailure = e.Message;
            }

            await _pace.PauseAsync(_acknowledged.ContainsKey(text));
        }
    }
}
