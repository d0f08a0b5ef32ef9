using System.Data.Common;
using System.Reflection;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Storage;
using RocketAspire.Client;

namespace RocketAspire.EntityFrameworkCore.Tests.Support;

/// <summary>Retries as the strategies of Aspire's integrations do, without their delays, and also on SQLite.</summary>
internal sealed class QuickRetries(ExecutionStrategyDependencies dependencies) : ExecutionStrategy(dependencies, 5, TimeSpan.Zero)
{
    protected override bool ShouldRetryOn(Exception exception) => exception is TimeoutException or DbException { IsTransient: true };
}

/// <summary>Lets a commit succeed and then throws, as a connection does that breaks before the answer.</summary>
internal sealed class LostCommits : DbTransactionInterceptor
{
    private int _left;

    public bool HasFired => Volatile.Read(ref _left) <= 0;

    public void LoseNext() => Volatile.Write(ref _left, 1);

    public override Task TransactionCommittedAsync(
        DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken = default) =>
        Interlocked.Exchange(ref _left, 0) > 0 ? throw new TimeoutException("the answer to the commit is lost") : Task.CompletedTask;
}

/// <summary>Runs a function of the test before each query that contains a text.</summary>
internal sealed class BeforeQueries(string text, Func<CancellationToken, Task> before) : DbCommandInterceptor
{
    public override async ValueTask<InterceptionResult<DbDataReader>> ReaderExecutingAsync(
        DbCommand command, CommandEventData eventData, InterceptionResult<DbDataReader> result,
        CancellationToken cancellationToken = default)
    {
        if (eventData.CommandSource == CommandSource.LinqQuery && command.CommandText.Contains(text, StringComparison.OrdinalIgnoreCase))
            await before(cancellationToken);
        return result;
    }
}

/// <summary>Hides the number of changed rows, as SQL Server does with NOCOUNT.</summary>
internal sealed class NoCount : DbCommandInterceptor
{
    public override ValueTask<int> NonQueryExecutedAsync(
        DbCommand command, CommandExecutedEventData eventData, int result, CancellationToken cancellationToken = default) =>
        new(command.CommandText.StartsWith("INSERT", StringComparison.Ordinal) ? result : -1);
}

/// <summary>A producer that runs a function of the test before each send.</summary>
public class GuardedProducer : DispatchProxy
{
    private (IRocketMQProducer Inner, Func<RocketMQMessage, Task> Before) _parts;

    public static IRocketMQProducer Around(IRocketMQProducer inner, Func<RocketMQMessage, Task> before)
    {
        var proxy = Create<IRocketMQProducer, GuardedProducer>();
        ((GuardedProducer)proxy)._parts = (inner, before);
        return proxy;
    }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) =>
        args is [RocketMQMessage message, CancellationToken token]
            ? new ValueTask<SendResult>(SendAsync(message, token))
            : targetMethod!.Invoke(_parts.Inner, args);

    private async Task<SendResult> SendAsync(RocketMQMessage message, CancellationToken token)
    {
        await _parts.Before(message).WaitAsync(token);
        return await _parts.Inner.SendAsync(message, token);
    }
}
