using System.Data.Common;
using System.Net.Http.Json;
using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Client;
using RocketAspire.Testing;

namespace RocketAspire.Docs.Tests;

/// <summary>The snippets of docs/chaos.md that no sample contains.</summary>
internal static class ChaosSnippets
{
    public static async Task ProgramsAsync()
    {
        var report = await RocketMQChaos.RunAsync(seeds: 20, async run =>
        {
            var database = run.DisposeAtEnd(await TestDatabase.CreateAsync());
            var ordering = await run.StartServiceAsync<Program>("ordering", instances: 2, service =>
            {
                service.Settings["ConnectionStrings:orders"] = database.ConnectionString;
                service.ConfigureServices(services => services.AddSingleton<IMailer, FakeMailer>());
            });

            for (var id = 1; id <= 5; id++) (await ordering.HttpClient.PostAsJsonAsync("/orders", new { id })).EnsureSuccessStatusCode();
            await run.SettleAsync();

            run.SameAsWithoutFaults(await ordering.HttpClient.GetStringAsync("/stock"));
        });
        Console.WriteLine(report);
    }

    public static RocketMQChaosOptions Replay()
    {
        var options = new RocketMQChaosOptions { Replay = ["CrashAfterCommit of POST /orders #2 in ordering at commit 1"] };
        return options;
    }

    public static async Task MarkAsync(DbTransaction transaction)
    {
        RocketMQCrashPoint.Mark("before commit");
        await transaction.CommitAsync();
        RocketMQCrashPoint.Mark("after commit");
    }

    private interface IMailer;

    private sealed class FakeMailer : IMailer;

    private sealed class Program;

    private sealed record TestDatabase(string ConnectionString) : IAsyncDisposable
    {
        public static Task<TestDatabase> CreateAsync() => Task.FromResult(new TestDatabase(""));

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
