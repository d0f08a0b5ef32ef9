using System.Diagnostics;
using System.Text;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Client.Telemetry;

/// <summary>Baggage that a library keeps apart from that of <see cref="Activity"/>, as OpenTelemetry does.</summary>
internal interface IAmbientBaggage
{
    IReadOnlyDictionary<string, string> Current { get; }

    /// <summary>Makes the entries current, and returns what restores the former ones.</summary>
    Action Enter(Dictionary<string, string> entries);
}

/// <summary>Carries baggage from a sender to its consumers in a property, in the format of the W3C header <c>baggage</c>.</summary>
internal static class MessageBaggage
{
    private const string Property = "baggage";

    // The size that the W3C format asks every platform to pass on.
    private const int MaxBytes = 8192;

    // For the trace context, and for what brokers and retries add to the properties.
    private const int ReservedBytes = 4096;

    /// <summary>Set by RocketAspire.Client, because this package doesn't reference OpenTelemetry.</summary>
    public static IAmbientBaggage? Ambient { get; set; }

    /// <summary>Leaves out the entries that don't fit, so that baggage never makes a send fail.</summary>
    public static void Inject(Activity? span, List<KeyValuePair<string, string>> properties)
    {
        var ofSpan = span?.Baggage ?? [];
        var ambient = Ambient?.Current;
        if ((ambient is not { Count: > 0 } && !ofSpan.Any()) || properties.Exists(static property => property.Key == Property)) return;
        var used = properties.Sum(static one => Encoding.UTF8.GetByteCount(one.Key) + Encoding.UTF8.GetByteCount(one.Value) + 2);
        var room = Math.Min(MaxBytes, MessageRecordCodec.MaxPropertiesBytes - ReservedBytes - used);
        var text = new StringBuilder();
        var entries = (ambient?.Select(static entry => KeyValuePair.Create(entry.Key, (string?)entry.Value)) ?? []).Concat(ofSpan);
        foreach (var (name, value) in entries.DistinctBy(static entry => entry.Key))
        {
            var entry = $"{(text.Length == 0 ? "" : ",")}{Uri.EscapeDataString(name)}={Uri.EscapeDataString(value ?? "")}";
            if (text.Length + entry.Length <= room) text.Append(entry);
        }

        if (text.Length > 0) properties.Add(new(Property, text.ToString()));
    }

    /// <inheritdoc cref="IAmbientBaggage.Enter"/>
    public static Action? Enter(RocketMQReceivedMessage message, Activity? span)
    {
        if (message.Property(Property) is not { } text) return null;
        var entries = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var entry in text.Split(','))
        {
            // A semicolon begins the entry's metadata.
            if (entry.Split(';')[0].Split('=', 2, StringSplitOptions.TrimEntries) is [{ Length: > 0 } name, var value])
                entries[Uri.UnescapeDataString(name)] = Uri.UnescapeDataString(value);
        }

        foreach (var (name, value) in entries) span?.AddBaggage(name, value);
        return Ambient?.Enter(entries);
    }
}
