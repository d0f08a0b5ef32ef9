using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.DependencyInjection;

namespace RocketAspire.EntityFrameworkCore.Publishing;

/// <summary>Keeps EF's order of interceptors, except for two of the outbox's, because the application's can publish too.</summary>
internal sealed class InterceptorOrder(
    IServiceProvider services, IEnumerable<IInterceptor> injected, IEnumerable<IInterceptorAggregator> aggregators) : IInterceptors
{
    private readonly Dictionary<Type, IInterceptorAggregator> _aggregators = aggregators.ToDictionary(static one => one.InterceptorType);

    // EF creates this service before the context's options are available.
    private IReadOnlyList<IInterceptor> Ordered => field ??= [.. injected.Concat(FromOptions()).OrderBy(Rank)];

    public TInterceptor? Aggregate<TInterceptor>()
        where TInterceptor : class, IInterceptor => (TInterceptor?)_aggregators[typeof(TInterceptor)].AggregateInterceptors(Ordered);

    private static int Rank(IInterceptor interceptor) => interceptor switch
    {
        // It would withdraw a message that an earlier interceptor publishes about the rollback.
        RollbackWatch => -1,
        // The commit would lose a message that a later interceptor publishes.
        CommitCheck => 1,
        _ => 0,
    };

    private IEnumerable<IInterceptor> FromOptions() =>
        services.GetRequiredService<IDbContextOptions>().FindExtension<CoreOptionsExtension>()?.Interceptors ?? [];
}
