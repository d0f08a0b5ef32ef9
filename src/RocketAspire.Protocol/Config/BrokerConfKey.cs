using System.Globalization;

namespace RocketAspire.Protocol.Config;

internal enum ConfKind
{
    Int,

    Long,

    Bool,

    Double,

    Text,

    Choice,
}

/// <summary>
/// Who reads a key. <see cref="V4"/> was read from 4.9.8's sources, <see cref="V5"/> from those of 5.0.0 to 5.5.1: see
/// <see cref="ApacheReleases"/>.
/// </summary>
[Flags]
internal enum ConfVersions
{
    None = 0,

    /// <summary>Apache RocketMQ 4.9.</summary>
    V4 = 1,

    /// <summary>Apache RocketMQ 5.</summary>
    V5 = 2,

    Both = V4 | V5,

    /// <summary>RocketAspire's own node only; Apache's broker skips it without a word.</summary>
    Ours = 4,
}

/// <summary>One key of <c>broker.conf</c> (or of a name server's file): what it is called, what it may hold and what it means.</summary>
internal abstract class BrokerConfKey(string name, ConfKind kind)
{
    public string Name { get; } = name;

    public ConfKind Kind { get; } = kind;

    /// <summary>The value in force when the key isn't set, as a file would write it; null when it is worked out at start.</summary>
    public string? Default { get; init; }

    /// <summary>4.9's default where it is another one than <see cref="Default"/>.</summary>
    public string? DefaultInV4 { get; init; }

    /// <summary>One line for the linter and the help; empty for keys that are seldom set.</summary>
    public string Meaning { get; init; } = "";

    public ConfVersions Versions { get; init; } = ConfVersions.Both;

    /// <summary>Smallest whole number that makes sense; null means any.</summary>
    public long? Minimum { get; init; }

    /// <summary>Largest whole number that makes sense; null means any.</summary>
    public long? Maximum { get; init; }

    /// <summary>The value used for a number below the range, with which Apache's nodes run too; null when that is an error.</summary>
    internal long? BelowRange { get; init; }

    /// <summary>The same for a number above the range.</summary>
    internal Func<long, long>? AboveRange { get; init; }

    public IReadOnlyList<string> Choices { get; init; } = [];

    /// <summary>Why the embedded node goes its own way and doesn't look at this key; null when it honours it.</summary>
    public string? NotHonouredBecause { get; init; }

    /// <summary>Whether the embedded node behaves as this key says.</summary>
    public bool IsHonoured => NotHonouredBecause is null;

    /// <summary>What a value of this key has to look like, for messages: <c>a whole number from 1 to 65535</c>.</summary>
    public string Allowed => Kind switch
    {
        ConfKind.Int or ConfKind.Long => "a whole number" + Range(),
        ConfKind.Bool => "true or false",
        ConfKind.Double => "a number",
        ConfKind.Choice => string.Join(" or ", Choices),
        _ => "text",
    };

    /// <summary>What Apache's nodes do with a value that they can't read, behind "then".</summary>
    public string Fallback => Kind == ConfKind.Bool ? "reads false" : $"keeps its default {Default}";

    /// <returns>What is wrong with it in one clause, or null.</returns>
    public string? Check(string text)
    {
        // Java's parser takes neither a blank nor a unit, and Apache's broker then keeps its default without a word.
        switch (Kind)
        {
            case ConfKind.Int when int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var i):
                return CheckRange(i);
            case ConfKind.Long when long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var l):
                return CheckRange(l);
            case ConfKind.Bool
                when text.Equals("true", StringComparison.OrdinalIgnoreCase) || text.Equals("false", StringComparison.OrdinalIgnoreCase):
            case ConfKind.Double when double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out _):
            case ConfKind.Choice when Choices.Contains(text.Trim(), StringComparer.Ordinal):
            case ConfKind.Text:
                return null;
            default:
                return $"'{text}' is not {Allowed}";
        }
    }

    /// <summary>Says which number the embedded node uses for a valid one beyond its range; null when it uses the written value.</summary>
    public string? Adjustment(string text) =>
        (BelowRange is not null || AboveRange is not null)
        && long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var value)
        && Used(value) is { } used
        && used != value
            ? string.Create(CultureInfo.InvariantCulture, $"{value} is not {Allowed}; the node uses {used}")
            : null;

    public override string ToString() => Name;

    /// <summary>The text of the value that the node uses for a valid one.</summary>
    private protected string WithinRange(string text)
    {
        if (BelowRange is null && AboveRange is null) return text;
        var value = long.Parse(text, CultureInfo.InvariantCulture);
        return (Used(value) ?? value).ToString(CultureInfo.InvariantCulture);
    }

    /// <summary>Null when the number is an error.</summary>
    private long? Used(long value) => value < Minimum ? BelowRange : value > Maximum ? AboveRange?.Invoke(value) : value;

    private string? CheckRange(long value) => Used(value) is null ? $"'{value}' is not {Allowed}" : null;

    private string Range() => (Minimum, Maximum) switch
    {
        ({ } low, { } high) => $" from {low} to {high}",
        ({ } low, null) => $" of at least {low}",
        (null, { } high) => $" of at most {high}",
        _ => "",
    };
}

/// <summary>A key whose values are of type <typeparamref name="T"/>: both reading and writing go through it.</summary>
internal sealed class BrokerConfKey<T>(string name, ConfKind kind, T defaultValue, Func<string, T> parse, Func<T, string> format)
    : BrokerConfKey(name, kind)
{
    /// <summary>The value in force when the key isn't set (for a value that is worked out at start: its empty form).</summary>
    public T DefaultValue => defaultValue;

    /// <summary>Reads a value; an unset or broken one is <see cref="DefaultValue"/>.</summary>
    public T Parse(string? text) => text is null || Check(text) is not null ? DefaultValue : parse(WithinRange(text.Trim()));

    public KeyValuePair<string, string> With(T value) => new(Name, format(value));

    /// <summary>A value as a file writes it.</summary>
    public string Format(T value) => format(value);
}
