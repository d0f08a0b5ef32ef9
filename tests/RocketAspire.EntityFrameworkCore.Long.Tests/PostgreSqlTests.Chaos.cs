using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Client;
using RocketAspire.Testing;

namespace RocketAspire.EntityFrameworkCore.Long.Tests;

/// <summary>This part is about chaos runs in which a relay is slow, or two faults meet.</summary>
public sealed partial class PostgreSqlTests
{
    [Fact]
    public async Task A_slow_relay_keeps_its_lease_in_a_run_without_crashes_and_a_crashed_one_loses_it_soon()
    {
        var runs = 0;
        await RocketMQChaos.RunAsync(new() { Replay = ["CrashBeforeSend of Orders:placed #1"] }, async run =>
        {
            // The run's configuration replaces this lease time, with which the run would never settle.
            var shop = await StartInChaosAsync(run, new SlowDeletes(), TimeSpan.FromHours(1));
            await PlaceOnceAsync(shop, 1);
            await run.SettleAsync();
            var sent = await run.Server.GetMessagesAsync("Orders", Ct);
            runs++;
            // In the second run, the slow relay outlasts the short lease, and another one may repeat its send.
            Assert.Single(runs == 1 ? sent : sent.DistinctBy(static message => message.MessageId));
        });
    }

    [Fact]
    public async Task A_crash_after_a_commit_counts_when_another_fault_has_crashed_the_instance_during_that_commit()
    {
        string[] faults =
        [
            "CrashAfterCommit of Orders:placed #1 in group parcels at commit 1",
            "CrashAtMark of Orders:placed #1 in group parcels at inside 1",
        ];

        await RocketMQChaos.RunAsync(new() { Replay = faults }, async run =>
        {
            var shop = await StartInChaosAsync(run, new MarkInsideCommit());
            await PlaceOnceAsync(shop, 1);
            await run.SettleAsync();
            Assert.Equal([1], await ParcelsOfAsync(shop));
        });
    }

    /// <summary>Lets the instance crash after the database has committed, and before EF reports it.</summary>
    private sealed class MarkInsideCommit : DbTransactionInterceptor
    {
        public override async ValueTask<InterceptionResult> TransactionCommittingAsync(
            DbTransaction transaction, TransactionEventData eventData, InterceptionResult result,
            CancellationToken cancellationToken = default)
        {
            await transaction.CommitAsync(cancellationToken);
            try
            {
                RocketMQCrashPoint.Mark("inside");
            }
            catch (OperationCanceledException)
            {
                // A crash on another thread throws nothing into the commit.
            }

            return InterceptionResult.Suppress();
        }
    }

    /// <summary>Holds a relay between its send and the removal of the row, as the first use of a query does on a busy machine.</summary>
    private sealed class SlowDeletes : DbCommandInterceptor
    {
        public override async ValueTask<InterceptionResult<int>> NonQueryExecutingAsync(
            DbCommand command, CommandEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default)
        {
            if (command.CommandText.Contains("DELETE", StringComparison.Ordinal)
                && command.CommandText.Contains("RocketMQOutbox", StringComparison.Ordinal))
            {
                await Task.Delay(1200, cancellationToken);
            }

            return result;
        }
    }
}
