using OpenTelemetry;
using OpenTelemetry.Context;
using RocketAspire.Client.Telemetry;

namespace RocketAspire.Client.DependencyInjection;

internal sealed class OpenTelemetryBaggage : IAmbientBaggage
{
    public IReadOnlyDictionary<string, string> Current => Baggage.Current.GetBaggage();

    /// <summary>Applies to all clients of the process.</summary>
    public static void Enable() => MessageBaggage.Ambient ??= new OpenTelemetryBaggage();

    public Action Enter(Dictionary<string, string> entries)
    {
        var (before, own) = (Baggage.Current, Baggage.Create(entries));
        Detach();
        Baggage.Current = own;
        return () =>
        {
            // Tasks that the application started for this message keep its baggage.
            Detach();
            Baggage.Current = before;
        };
    }

    /// <summary>
    /// Tasks share the baggage object of the code that started them, so a change would also reach the handlers of other messages.
    /// </summary>
    private static void Detach()
    {
        try
        {
            RuntimeContext.SetValue("otel.baggage", (object?)null);
        }
        catch (ArgumentException)
        {
            // This version of OpenTelemetry has no such slot.
        }
    }
}
