using System.Text.RegularExpressions;
using RocketAspire.Testing.Injection;

namespace RocketAspire.Testing.Chaos;

/// <summary>Tells apart the messages that share topic and tag, and have their type in a property.</summary>
internal static partial class HeaderTypes
{
    /// <summary>Sets <see cref="TrackedMessage.ReportedType"/> where a topic and tag have several types.</summary>
    /// <param name="property">Null takes a property with one of the usual names.</param>
    /// <exception cref="InvalidOperationException">No message has the named property.</exception>
    public static void Assign(List<TrackedMessage> messages, string? property)
    {
        var typed = messages.ConvertAll(message => (Message: message, Type: Read(message, property)));
        if (property is not null && typed.TrueForAll(static one => one.Type is null))
            throw new InvalidOperationException($"No message has the property {property}. Correct TypeProperty, or leave it null.");
        var mixed = typed.GroupBy(static one => one.Message.Type).Where(static flow => flow.DistinctBy(static one => one.Type).Count() > 1);
        foreach (var (message, type) in mixed.SelectMany(static flow => flow).Where(static one => one.Type is not null))
            message.ReportedType = $"{message.Type} ({type})";
    }

    private static string? Read(TrackedMessage message, string? property)
    {
        var name = property ?? message.Properties?.Keys.Order(StringComparer.Ordinal).FirstOrDefault(UsualName().IsMatch);
        return name is null ? null : message.Properties?.GetValueOrDefault(name);
    }

    /// <summary>Such as type, MessageType, x-event-type, or ce_type of CloudEvents.</summary>
    [GeneratedRegex(@"^(ce[-_:]?)?type$|(message|event)[-_.]?(types?|name)$", RegexOptions.IgnoreCase)]
    private static partial Regex UsualName();
}
