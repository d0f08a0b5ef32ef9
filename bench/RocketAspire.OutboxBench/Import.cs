using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;

namespace RocketAspire.OutboxBench;

/// <summary>Measures the processor time of one transaction that saves and clears after each row, with plain rows and messages.</summary>
internal static class Import
{
    private const int WarmupRounds = 10_000;

    public static async Task RunAsync(Stage stage, int rounds)
    {
        var builder = await stage.CreateAsync();
        builder.AddRocketMQOutbox<OutboxDb>("rocketmq");
        // The host doesn't start, so that no relay adds to the time.
        using var host = builder.Build();
        Measure("plain rows", static (db, id) => db.Add(new PlainRow(0, id)));
        Measure("messages", (db, id) => db.Publish(RocketMQMessage.Of(stage.Name, new PlainRow(0, id))));

        void Measure(string name, Action<OutboxDb, int> add)
        {
            Run(host, WarmupRounds, add);
            var before = Environment.CpuUsage.TotalTime;
            Run(host, rounds, add);
            Console.WriteLine($"{rounds} {name}: {(Environment.CpuUsage.TotalTime - before).TotalSeconds:0.0} s of processor time");
        }
    }

    private static void Run(IHost host, int rounds, Action<OutboxDb, int> add)
    {
        using var scope = host.Services.CreateScope();
        var db = scope.ServiceProvider.GetRequiredService<OutboxDb>();
        using var transaction = db.Database.BeginTransaction();
        for (var id = 1; id <= rounds; id++)
        {
            add(db, id);
            db.SaveChanges();
            db.ChangeTracker.Clear();
        }

        transaction.Commit();
    }
}
