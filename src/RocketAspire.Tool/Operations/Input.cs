using System.Globalization;
using RocketAspire.Client;

namespace RocketAspire.Tool.Operations;

/// <summary>What a value names in the cluster, so that shells can complete it.</summary>
internal enum InputSubject
{
    Other,
    Topic,
    Group,
    Broker,
}

/// <summary>
/// A value that an operation takes. The command line offers it as an argument or an option, and MCP as a property of the tool.
/// </summary>
/// <param name="Name">Such as <c>sharding-key</c>.</param>
/// <param name="Description">One sentence fragment for help texts.</param>
internal abstract record Input(string Name, string Description)
{
    /// <summary>Stands behind the command without its name.</summary>
    public bool IsPositional { get; init; }

    public bool IsRequired { get; init; }

    public bool IsFlag { get; init; }

    public bool IsList { get; init; }

    public bool IsNumber { get; init; }

    /// <summary>The command line reads it from standard input when it is missing or <c>-</c>.</summary>
    public bool TakesInput { get; init; }

    /// <summary>It names a topic or group that doesn't exist yet, so shells offer no names.</summary>
    public bool IsNew { get; init; }

    /// <summary>It concerns the command line's own process, so assistants don't get it.</summary>
    public bool IsLocal { get; init; }

    /// <summary>The only values; empty: any.</summary>
    public IReadOnlyList<string> Choices { get; init; } = [];

    public InputSubject Subject { get; init; }

    /// <exception cref="FormatException">The text is no such value; one line tells what is allowed.</exception>
    public abstract void Check(string text);
}

internal sealed record Input<T>(string Name, string Description, Func<string, T> Parse) : Input(Name, Description)
{
    public override void Check(string text) => Parse(text);
}

internal static class Inputs
{
    /// <summary>What each operation with topics or groups takes.</summary>
    public static Input<string> Namespace { get; } =
        Text("namespace", "the clients' namespace; it is put before the names of topics and groups, and lists show only its own");

    /// <summary>A value that must be there and stands behind the command.</summary>
    public static Input<string> Target(string name, string description, InputSubject subject = InputSubject.Other) =>
        Text(name, description, subject).AsArgument();

    /// <summary>The same input as a required word of the command line, instead of an option.</summary>
    public static Input<T> AsArgument<T>(this Input<T> input) => input with { IsPositional = true, IsRequired = true };

    public static Input<string> Text(string name, string description, InputSubject subject = InputSubject.Other) =>
        new(name, description, static text => text) { Subject = subject };

    public static Input<bool> Flag(string name, string description) => new(name, description, bool.Parse) { IsFlag = true };

    public static Input<string> Many(string name, string description, InputSubject subject = InputSubject.Other) =>
        Text(name, description, subject) with { IsList = true };

    public static Input<string> Choice(string name, string description, params string[] choices)
    {
        return new(name, description, Parse) { Choices = choices };

        string Parse(string text) => choices.Contains(text, StringComparer.Ordinal)
            ? text
            : throw new FormatException($"'{text}' is not allowed; allowed: {string.Join(", ", choices)}");
    }

    public static Input<long?> Number(string name, string description, long min = 0, long max = int.MaxValue)
    {
        return new(name, description, Parse) { IsNumber = true };

        long? Parse(string text) =>
            long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number >= min && number <= max
                ? number
                : throw new FormatException($"'{text}' is not allowed; allowed: a whole number from {min} to {max}");
    }

    /// <summary>A point in time, or how long ago it was.</summary>
    public static Input<DateTimeOffset?> Time(string name, string description) =>
        new(name, $"{description}: 2026-01-31T12:00, or how long ago, such as 30m, 2h or 7d", static text => TimeText.Parse(text));

    /// <summary>Addresses of nodes in one text; null when not given.</summary>
    public static Input<IReadOnlyList<string>?> Addresses(string name, string description)
    {
        return new(name, description, Parse);

        static IReadOnlyList<string>? Parse(string text) => NameServerList.TryParse(text, out var addresses, out _)
            ? addresses
            : throw new FormatException($"'{text}' is not allowed; allowed: ip:port;ip:port");
    }

    public static Input<KeyValuePair<string, string>> Pairs(string name, string description)
    {
        return new(name, description, Parse) { IsList = true };

        static KeyValuePair<string, string> Parse(string text) => text.IndexOf('=') is > 0 and var at
            ? new(text[..at].Trim(), text[(at + 1)..])
            : throw new FormatException($"'{text}' is not allowed; allowed: name=value");
    }
}
