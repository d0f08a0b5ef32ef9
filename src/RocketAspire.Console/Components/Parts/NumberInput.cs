using System.Globalization;

namespace RocketAspire.Console.Components.Parts;

/// <summary>The text of a field for a whole number. A number field of the browser would turn a wrong text into another value.</summary>
/// <param name="opened">The value when the form was opened; null when there was no single one.</param>
public sealed class NumberInput(int? opened, int min, int max)
{
    public string Text { get; set; } = opened?.ToString(CultureInfo.InvariantCulture) ?? "";

    public string Range => string.Create(CultureInfo.InvariantCulture, $"{min} … {max}");

    /// <summary>Null for a text that is no number.</summary>
    public int? Value => int.TryParse(Text, NumberStyles.Integer, CultureInfo.InvariantCulture, out var value) ? value : null;

    /// <summary>Null while the field has its first value.</summary>
    public int? Changed => Value == opened ? null : Value;

    public bool IsValid => Value is { } value
        ? value == opened || (value >= min && value <= max)
        : opened is null && string.IsNullOrWhiteSpace(Text);
}
