using System.Diagnostics;

namespace RocketAspire.Client.Telemetry;

/// <summary>The span and the baggage in which the application processes a message.</summary>
/// <param name="restoreBaggage">Null: the message changed no baggage outside of the span.</param>
internal sealed class ProcessSpan(Activity? span, Action? restoreBaggage) : IDisposable
{
    /// <summary>Null: the trace isn't sampled.</summary>
    public Activity? Span => span;

    public void Dispose()
    {
        restoreBaggage?.Invoke();
        span?.Dispose();
    }
}
