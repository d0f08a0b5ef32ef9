using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.DependencyInjection;

namespace RocketAspire.EntityFrameworkCore.Publishing;

/// <summary>Runs the outbox's interceptor after the application's, which can publish before a save or a commit.</summary>
/// <remarks>
/// It may still run earlier in a context that is made with new, or has <c>UseInternalServiceProvider</c> or another <c>IInterceptors</c>. A
/// message that comes too late then waits for the next save.
/// </remarks>
internal sealed class InterceptorOrder(
    IServiceProvider services, IEnumerable<IInterceptor> injected, IEnumerable<IInterceptorAggregator> aggregators) : IInterceptors
{
    private readonly Dictionary<Type, IInterceptorAggregator> _aggregators = aggregators.ToDictionary(static one => one.InterceptorType);

    // EF creates this service before the context's options are available.
    private IReadOnlyList<IInterceptor> Ordered => field ??= [.. injected.Concat(FromOptions()).OrderBy(static one => one is LastCheck)];

    public TInterceptor? Aggregate<TInterceptor>()
        where TInterceptor : class, IInterceptor => (TInterceptor?)_aggregators[typeof(TInterceptor)].AggregateInterceptors(Ordered);

    private IEnumerable<IInterceptor> FromOptions() =>
        services.GetRequiredService<IDbContextOptions>().FindExtension<CoreOptionsExtension>()?.Interceptors ?? [];
}
