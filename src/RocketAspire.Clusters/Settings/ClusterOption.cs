using System.Globalization;
using RocketAspire.Hosting;

namespace RocketAspire.Clusters.Settings;

[Flags]
internal enum ToolCommands
{
    None = 0,
    Up = 1,
    Publish = 2,
}

/// <param name="Name">In lower case with hyphens, as the switch has it: <c>data-path</c>.</param>
/// <param name="ValueName">What stands for the value in a help text; empty for a switch that needs no value.</param>
/// <param name="Help">Includes the default.</param>
internal abstract record ClusterOption(string Name, string ValueName, string Help, object? Default, ToolCommands Commands)
{
    /// <summary>The name in <c>rocketmq</c>, for an option whose name has another meaning there.</summary>
    public string ToolName { get; init; } = Name;

    /// <summary>The key in the section <c>RocketMQ</c> of an AppHost's configuration: <c>DataPath</c>.</summary>
    public string Key => string.Concat(Name.Split('-').Select(static part => char.ToUpperInvariant(part[0]) + part[1..]));

    public bool IsFlag => ValueName.Length == 0;

    public abstract object? Parse(GivenSetting given);
}

internal sealed record ClusterOption<T>(string Name, OptionType<T> Type, string Help, object? Default, ToolCommands Commands)
    : ClusterOption(Name, Type.ValueName, Help, Default, Commands)
{
    public override object? Parse(GivenSetting given) => Type.Parse(given);
}

/// <summary>Checks and converts the value of an option.</summary>
internal sealed record OptionType<T>(string ValueName, Func<GivenSetting, T> Parse)
{
    public OptionType<TResult> As<TResult>(Func<T, TResult> convert) => new(ValueName, given => convert(Parse(given)));
}

internal static class OptionTypes
{
    public static OptionType<bool?> TrueOrFalse => OneOf(["true", "false"]).As(static text => (bool?)(text == "true"));

    /// <summary>A switch that means true without a value.</summary>
    public static OptionType<bool?> Flag => TrueOrFalse with { ValueName = "" };

    public static OptionType<string?> Folder => Text("DIR", "a folder", static text => text.Length > 0);

    public static OptionType<string?> OneOf(IReadOnlyList<string> choices) =>
        Text(string.Join('|', choices), string.Join(", ", choices), choices.Contains);

    public static OptionType<string?> Word(string valueName, string allowed) =>
        Text(valueName, allowed, static text => text.Length > 0 && !text.Any(char.IsWhiteSpace));

    public static OptionType<string?> Text(string valueName, string allowed, Func<string, bool> isAllowed) =>
        new(valueName, given => isAllowed(given.Value) ? given.Value : throw Refusal(given, allowed));

    /// <param name="forNull">A word that may stand in the place of a number.</param>
    public static OptionType<int?> Number(int min, int max, string? forNull = null) => new(forNull is null ? "N" : "N|" + forNull, given =>
        given.Value == forNull ? null
        : int.TryParse(given.Value, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number >= min && number <= max
            ? number
            : throw Refusal(given, $"{(forNull is null ? "" : forNull + " or ")}a whole number from {min} to {max}"));

    public static RocketMQSettingException Refusal(GivenSetting given, string allowed) =>
        new($"{given.Shown}: '{given.Value}' is not allowed; allowed: {allowed}");
}
