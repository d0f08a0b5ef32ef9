using OpenTelemetry;
using RocketAspire.Client.Telemetry;

namespace RocketAspire.Client.DependencyInjection;

/// <summary>Lets messages carry <see cref="Baggage.Current"/>.</summary>
internal sealed class OpenTelemetryBaggage : IAmbientBaggage
{
    public IReadOnlyDictionary<string, string> Current => Baggage.Current.GetBaggage();

    public Action Enter(Dictionary<string, string> entries)
    {
        var former = Baggage.Current;
        Baggage.Current = Baggage.Create(entries);
        return () => Baggage.Current = former;
    }
}
