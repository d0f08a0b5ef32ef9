using System.Text;
using RocketAspire.Client;

namespace RocketAspire.Containers.Long.Tests.Publishing.Life;

/// <summary>
/// Our push consumer, and a producer that routes as Java's does: it reads its route only on a timer, never after a failure, and makes
/// three attempts, each at another broker group than the attempt before.
/// </summary>
internal sealed class PollingClients(string nameServers, TimeSpan routePoll, Ledger ledger) : IClients
{
    private const int Attempts = 3;

    private static readonly TimeSpan BetweenSends = TimeSpan.FromMilliseconds(20);

    private readonly RocketMQConnection _connection = RocketMQConnection.Create(nameServers);
    private readonly Dictionary<string, RocketMQConsumer> _consumers = [];
    private readonly CancellationTokenSource _stop = new();
    private volatile (MessageQueue Queue, string Address)[] _route = [];
    private Task _running = Task.CompletedTask;
    private int _turn;

    public static bool IsFailedCall(Exception e) =>
        e is RocketMQException or RemotingConnectException or RemotingSendException or RemotingTimeoutException;

    public static async Task<RocketMQConsumer> ConsumeAsync(RocketMQConsumerOptions options, Ledger ledger) =>
        await RocketMQConsumer.StartAsync(options with { Subscriptions = [TopicSubscription.Tags(Catalogue.Orders)] }, (message, _) =>
        {
            ledger.Receive(options.Group, int.Parse(message.Body.Span, provider: null));
            return new ValueTask<ConsumeResult>(ConsumeResult.Success);
        }, Ct);

    public async Task SendAsync()
    {
        await PollAsync();
        _running = Task.WhenAll(RepeatAsync(routePoll, _ => PollAsync()), RepeatAsync(BetweenSends, SendAsync));
    }

    public async Task StartAsync(string group) => _consumers[group] = await ConsumeAsync(
        new()
        {
            NameServers = nameServers,
            Group = group,
            PersistInterval = routePoll / 4,
            RebalanceInterval = routePoll,
            RouteInterval = routePoll,
        },
        ledger);

    public async Task StopAsync(string group)
    {
        await _consumers[group].DisposeAsync();
        _consumers.Remove(group);
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach (var consumer in _consumers.Values) await consumer.DisposeAsync();
        await _connection.DisposeAsync();
        _stop.Dispose();
    }

    private async Task RepeatAsync(TimeSpan period, Func<int, Task> act)
    {
        using var timer = new PeriodicTimer(period);
        for (var number = 0; await timer.WaitForNextTickAsync(_stop.Token); number++) await act(number);
    }

    private async Task PollAsync()
    {
        try
        {
            if (await new RocketMQAdmin(_connection).GetRouteAsync(Catalogue.Orders, _stop.Token) is not { } route) return;
            _route =
            [
                .. from queues in route.QueueDatas
                   join broker in route.BrokerDatas on queues.BrokerName equals broker.BrokerName
                   where (queues.Perm & PermName.Write) != 0 && broker.MasterAddress is not null
                   from id in Enumerable.Range(0, queues.WriteQueueNums)
                   select (new MessageQueue(Catalogue.Orders, broker.BrokerName, id), broker.MasterAddress!),
            ];
        }
        catch (Exception e) when (IsFailedCall(e))
        {
            // The former route stays until the next poll.
        }
    }

    private async Task SendAsync(int number)
    {
        var message = new RocketMQMessage(Catalogue.Orders, Encoding.UTF8.GetBytes($"{number}"));
        var (route, failed, error) = (_route, "", "the route has no writable queue");
        for (var attempt = 0; attempt < Attempts && route.Length > 0; attempt++)
        {
            var choices = Array.FindAll(route, one => one.Queue.BrokerName != failed) is [_, ..] others ? others : route;
            _turn++;
            var (queue, address) = choices[_turn % choices.Length];
            try
            {
                var sent = await new MessageSender(_connection).SendAsync(address, queue, message, _stop.Token);
                if (sent.IsAcknowledged) ledger.Acknowledge(new(number, queue.BrokerName, queue.QueueId, sent.QueueOffset));
                else ledger.NoteStatus(number, $"{sent.Status} at {queue.BrokerName}");
                return;
            }
            catch (Exception e) when (IsFailedCall(e))
            {
                (failed, error) = (queue.BrokerName, e.Message);
            }
        }

        ledger.NoteThrown(number, error);
    }
}
