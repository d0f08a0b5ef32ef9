using System.Globalization;
using Aspire.Hosting;
using RocketAspire.Operations;

namespace RocketAspire.Hosting.Faults;

internal interface ICommandArgument
{
    /// <summary>Describes the input to Aspire, with the default as its value.</summary>
    InteractionInput Input { get; }

    /// <summary>Null when the value can be used; otherwise what is wrong and what is allowed.</summary>
    string? Check(string? value);
}

/// <summary>
/// An argument that is parsed from text. Aspire doesn't validate text inputs, so this class answers each wrong value
/// with the allowed ones.
/// </summary>
/// <param name="input">With the default as its value.</param>
/// <param name="read">Null when the text can't be used.</param>
/// <param name="allowed">What can be used, to complete "allowed: ".</param>
internal sealed class CommandArgument<T>(InteractionInput input, Func<string, T?> read, string allowed) : ICommandArgument
    where T : struct
{
    public InteractionInput Input => input;

    public string? Check(string? value) => Read(value) is null ? $"'{value}' is not allowed; allowed: {allowed}" : null;

    /// <summary>What the caller gave, or the default. The command's arguments have been checked.</summary>
    public T Of(InteractionInputCollection arguments) =>
        Read(arguments.TryGetByName(input.Name, out var given) ? given.Value : null)
        ?? throw new InvalidOperationException($"{input.Name} has not been checked");

    private T? Read(string? value) => read(string.IsNullOrWhiteSpace(value) ? input.Value! : value.Trim());
}

internal static class CommandArguments
{
    public static CommandArgument<TimeSpan> Duration(string name, string label, TimeSpan standard, TimeSpan most) =>
        Text<TimeSpan>(
            name,
            label,
            Durations.Format(standard),
            text => Durations.TryParse(text) is { } given && given >= TimeSpan.FromMilliseconds(1) && given <= most ? given : null,
            $"1ms to {Durations.Format(most)}, with the unit ms, s, m, h or d"
        );

    public static CommandArgument<double> Percent(string label, double standard) =>
        Text<double>(
            "percent",
            label,
            standard.ToString(CultureInfo.InvariantCulture),
            static text =>
                double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var percent)
                && percent is > 0 and <= 100
                    ? percent
                    : null,
            "a number above 0 and up to 100"
        );

    /// <param name="label">Stands above the choices.</param>
    /// <param name="description">Says what is chosen, in a sentence.</param>
    /// <param name="choices">The value of each choice with the text that the dashboard shows; the first one is the default.</param>
    public static CommandArgument<T> Choice<T>(
        string name,
        string label,
        string description,
        IReadOnlyList<(string Key, string Text, T Value)> choices
    )
        where T : struct =>
        new(
            new InteractionInput
            {
                Name = name,
                Label = label,
                Description = description,
                InputType = InputType.Choice,
                Options = [.. choices.Select(static c => KeyValuePair.Create(c.Key, c.Text))],
                AllowCustomChoice = true,
                Value = choices[0].Key,
            },
            text => choices.Where(c => c.Key == text).Select(static c => (T?)c.Value).FirstOrDefault(),
            string.Join(", ", choices.Select(static c => c.Key))
        );

    private static CommandArgument<T> Text<T>(string name, string label, string standard, Func<string, T?> read, string allowed)
        where T : struct
    {
        var input = new InteractionInput
        {
            Name = name,
            Label = label,
            Description = $"Allowed: {allowed}.",
            InputType = InputType.Text,
            Value = standard,
        };
        return new(input, read, allowed);
    }
}
