using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.AspNetCore.Http;
using RocketAspire.Client;

namespace RocketAspire.Testing.Long.Tests;

/// <summary>Requests in a chaos test, from one service to another and from the test.</summary>
public sealed class ServiceCallTests
{
    [Theory]
    [InlineData("FailedCommit", true, new[] { 2 })]
    [InlineData("CrashAtMark", true, new[] { 2 })]
    [InlineData("CrashAtMark", false, new[] { 1, 2 })]
    public async Task A_service_meets_the_failure_of_the_service_that_it_calls(string fault, bool swallows, int[] expected)
    {
        var reserved = new ConcurrentQueue<int>();

        await RocketMQChaos.RunAsync(new() { Replay = [$"{fault} of background work #1 in stock at before commit 1"] }, async run =>
        {
            reserved.Clear();
            var http = run.DisposeAtEnd(new HttpClient(new SocketsHttpHandler { UseProxy = false }));
            http.BaseAddress = run.AddressOf("stock");
            var shop = await run.StartServiceAsync("shop", 1, _ => SmallService.Api((int id) => OrderAsync(http, id)));
            var stock = await run.StartServiceAsync("stock", 1, _ => SmallService.Api(Reserve));
            Assert.Equal(http.BaseAddress, stock.HttpClient.BaseAddress);
            (await shop.HttpClient.PostAsync("/orders/1", null)).EnsureSuccessStatusCode();
            await run.SettleAsync();
            (await shop.HttpClient.PostAsync("/orders/2", null)).EnsureSuccessStatusCode();
            await run.SettleAsync();
        });

        Assert.Equal(expected, reserved);

        void Reserve(int id)
        {
            RocketMQCrashPoint.Mark("before commit");
            reserved.Enqueue(id);
        }

        async Task OrderAsync(HttpClient http, int id)
        {
            try
            {
                (await http.PostAsync($"/orders/{id}", new StringContent("one"))).EnsureSuccessStatusCode();
            }
            catch (HttpRequestException) when (swallows)
            {
                // The bug: the order is accepted without its reservation.
            }
        }
    }

    [Fact]
    public async Task The_address_of_a_service_that_never_starts_fails_the_test()
    {
        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => RocketMQChaos.RunAsync(1, static run =>
        {
            run.AddressOf("stokc");
            return run.SettleAsync();
        }));

        Assert.Contains("the address of stokc, but started no service of that name", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_service_may_answer_500_for_a_second_after_a_fault()
    {
        var options = new RocketMQChaosOptions { Replay = ["FailedCommit of POST /orders/* #1 in shop at before commit 1"] };

        var report = await RocketMQChaos.RunAsync(options, static async run =>
        {
            var sinceFailure = new Stopwatch();
            var shop = await run.StartServiceAsync("shop", 1, _ => SmallService.Api(() =>
            {
                if (sinceFailure is { IsRunning: true, Elapsed.TotalSeconds: < 1 }) return Results.StatusCode(503);
                sinceFailure.Start();
                RocketMQCrashPoint.Mark("before commit");
                return Results.Ok();
            }));
            (await shop.HttpClient.PostAsync("/orders/1", null)).EnsureSuccessStatusCode();
            await run.SettleAsync();
        });

        Assert.Equal(1, report.Fired[RocketMQFaults.FailedCommit]);
    }

    [Fact]
    public async Task Without_a_recovery_time_a_failing_request_gets_a_warning_and_fails_at_the_timeout()
    {
        List<string> lines = [];
        var options = new RocketMQChaosOptions { Faults = RocketMQFaults.CrashAtCommit, Timeout = TimeSpan.FromSeconds(12) };

        var verdict = await Assert.ThrowsAsync<RocketMQChaosException>(
            () => RocketMQChaos.RunAsync(options with { Progress = lines.Add }, InsertAsync));

        Assert.Contains("more than 12 s to recover, raise Timeout", verdict.Message, StringComparison.Ordinal);
        Assert.Contains(lines, static line => line.Contains("set RecoveryTime to fail sooner", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_request_that_keeps_getting_500_for_its_recovery_time_is_reported()
    {
        var options = new RocketMQChaosOptions { Faults = RocketMQFaults.CrashAtCommit, RecoveryTime = TimeSpan.FromSeconds(1) };

        var verdict = await Assert.ThrowsAsync<RocketMQChaosException>(() => RocketMQChaos.RunAsync(options, InsertAsync));

        Assert.StartsWith("CrashAtMark of POST /orders/* #", Assert.Single(verdict.Replay), StringComparison.Ordinal);
        Assert.Contains("although all instances and brokers run. The status is 500", verdict.Message, StringComparison.Ordinal);
    }

    /// <summary>The repeat of a request that was committed violates the primary key.</summary>
    private static async Task InsertAsync(RocketMQChaosRun run)
    {
        var orders = new Dictionary<int, bool>();
        var shop = await run.StartServiceAsync("shop", 2, _ => SmallService.Api((int id) =>
        {
            orders.Add(id, true);
            RocketMQCrashPoint.Mark("after commit");
        }));
        for (var id = 1; id <= 3; id++) (await shop.HttpClient.PostAsync($"/orders/{id}", null)).EnsureSuccessStatusCode();
        await run.SettleAsync();
    }
}
