using System.Diagnostics;

namespace RocketAspire.Client.Telemetry;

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
