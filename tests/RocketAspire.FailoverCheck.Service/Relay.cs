using Microsoft.EntityFrameworkCore;
using RocketAspire.Client;

namespace RocketAspire.FailoverCheck.Service;

/// <summary>An outbox as teams write it by hand. A row that a dead process has leased waits until its lease ends.</summary>
internal sealed class Relay(Chosen chosen, IRocketMQProducer producer, IServiceScopeFactory scopes) : BackgroundService
{
    private bool KeepsId => chosen.Design == Design.RelaysWithLease;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            await using var scope = scopes.CreateAsyncScope();
            var rows = scope.ServiceProvider.GetRequiredService<ShopDb>().Outgoing;
            var nowMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
            foreach (var row in await rows.Where(row => row.LeasedUntilMs < nowMs).ToListAsync(stoppingToken))
                await SendAsync(row, rows.Where(one => one.Id == row.Id), stoppingToken);
        }
    }

    private async Task SendAsync(Outgoing row, IQueryable<Outgoing> stored, CancellationToken token)
    {
        var untilMs = DateTimeOffset.UtcNow.AddSeconds(KeepsId ? 60 : 15).ToUnixTimeMilliseconds();
        await stored.ExecuteUpdateAsync(set => set.SetProperty(one => one.LeasedUntilMs, untilMs), token);
        // In upper case, a GUID looks like an id that a client has made in another process.
        var id = KeepsId ? row.Id : Guid.NewGuid().ToString("N").ToUpperInvariant();
        var message = RocketMQMessage.Of("Orders", new Order(row.OrderId)) with { MessageId = id };
        if (await producer.TrySendAsync(message, attempts: 1)) await stored.ExecuteDeleteAsync(token);
        else await stored.ExecuteUpdateAsync(set => set.SetProperty(one => one.LeasedUntilMs, 0), token);
    }
}
