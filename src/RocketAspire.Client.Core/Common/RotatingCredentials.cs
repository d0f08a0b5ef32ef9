namespace RocketAspire.Client.Common;

/// <summary>
/// The current credentials of the application's provider. Renews them in the background before they end, so that requests wait only for the
/// first ones and for ended ones.
/// </summary>
internal sealed class RotatingCredentials(
    Func<CancellationToken, ValueTask<AclCredentials>> provider, TimeProvider time, FailureLog failures)
{
    private const string Work = "asking the credentials provider";

    // The share of their lifetime after which credentials are renewed.
    private const double RenewAfter = 0.8;

    private static readonly TimeSpan UsualInterval = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan FailureSharing = TimeSpan.FromSeconds(1);

    // Brokers also refuse requests for other reasons than the account.
    private static readonly TimeSpan RefusalInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ProviderLimit = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private volatile State? _state;
    private Task<bool>? _asking;
    private DateTimeOffset _askedAt;
    private DateTimeOffset _deniedAt;

    public AclCredentials? Current => _state?.Credentials;

    /// <summary>Completes when there are credentials to sign a request with; synchronously as long as they are valid.</summary>
    /// <exception cref="RemotingConnectException">The provider has returned none in time, and nothing was sent.</exception>
    public ValueTask PrepareAsync(string address, TimeSpan limit, CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        if (_state is not { } state) return new(WaitAsync(address, limit, cancellationToken));
        // First: after a failure the next attempt may lie behind the end.
        if (now >= state.ExpiresAt) return new(WaitAsync(address, limit, cancellationToken));
        if (now < state.RenewAt) return default;
        _ = Failures.Observed(AskOnceAsync());
        return default;
    }

    /// <summary>A broker has refused the account: the provider may already have another one.</summary>
    /// <param name="remark">The broker's reason.</param>
    public void RenewSoon(string? remark = null)
    {
        lock (_gate)
        {
            // The broker knows the account and misses a permission, which new credentials rarely bring.
            if (remark?.Contains("permission", StringComparison.OrdinalIgnoreCase) == true)
            {
                if (time.GetUtcNow() < _deniedAt + UsualInterval) return;
                _deniedAt = time.GetUtcNow();
            }

            var earliest = _askedAt + RefusalInterval;
            if (_state is { } state && earliest < state.RenewAt) _state = state with { RenewAt = earliest };
        }
    }

    private async Task WaitAsync(string address, TimeSpan limit, CancellationToken cancellationToken)
    {
        try
        {
            await Failures.Observed(AskOnceAsync()).WaitAsync(limit, time, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            throw new RemotingConnectException(address, $"the credentials provider returned no credentials: {e.Message}", e);
        }
    }

    /// <summary>Asks the provider, unless another request already does. After a failure, all requests share it for a moment.</summary>
    private Task<bool> AskOnceAsync()
    {
        lock (_gate)
        {
            var now = time.GetUtcNow();
            if (_asking is { } asking && (!asking.IsCompleted || (asking.IsFaulted && now < _askedAt + FailureSharing))) return asking;
            _askedAt = now;
            return _asking = Task.Run(AskAsync);
        }
    }

    private async Task<bool> AskAsync()
    {
        using var stop = new CancellationTokenSource(ProviderLimit, time);
        try
        {
            var credentials = await provider(stop.Token).AsTask().WaitAsync(stop.Token).ConfigureAwait(false);
            var now = time.GetUtcNow();
            var left = credentials.ExpiresAt - now;
            // Clocks may differ: the broker decides about credentials that seem to have ended.
            if (left < RetryDelay) left = RetryDelay;
            _state = new(credentials, now + (left * RenewAfter ?? UsualInterval), now + left ?? DateTimeOffset.MaxValue);
            failures.Ended(Work);
            return true;
        }
        catch (Exception e)
        {
            failures.Warn(Work, e);
            lock (_gate)
            {
                if (_state is { } state) _state = state with { RenewAt = time.GetUtcNow() + RetryDelay };
            }

            throw;
        }
    }

    private sealed record State(AclCredentials Credentials, DateTimeOffset RenewAt, DateTimeOffset ExpiresAt);
}
