using System.Globalization;
using System.Reflection;
using Microsoft.Extensions.Configuration;

namespace RocketAspire.Client.Binding;

/// <summary>Reads the values that a configuration can hold. No problem quotes a value, because it may be a misplaced secret.</summary>
internal static class PlainValues
{
    private const string TimeForm = "write a time as hours:minutes:seconds, such as 00:01:30";

    private static readonly CultureInfo Invariant = CultureInfo.InvariantCulture;

    private static readonly Dictionary<Type, (string Advice, Func<string, object?> Parse)> Forms = new()
    {
        // A copy, so that the same text from the application's code can be told from it.
        [typeof(string)] = ("write a text", static text => new string(text.AsSpan())),
        [typeof(bool)] = ("write true or false", static text => bool.TryParse(text, out var value) ? value : null),
        [typeof(int)] = ("write a whole number below 2^31", static text => int.TryParse(text, Invariant, out var value) ? value : null),
        [typeof(long)] = ("write a whole number", static text => long.TryParse(text, Invariant, out var value) ? value : null),
        [typeof(TimeSpan)] = (TimeForm, static text => TimeSpan.TryParse(text, Invariant, out var value) ? value : null),
        // Without the year in front, day and month are ambiguous.
        [typeof(DateTimeOffset)] = ("write a date as 2030-12-31T08:00:00+08:00", static text =>
            text.Trim().Take(4).All(char.IsAsciiDigit) && DateTimeOffset.TryParse(text, Invariant, out var value) ? value : null),
    };

    public static bool IsPlain(PropertyInfo option) => IsList(option) || TypeOf(option).IsEnum || Forms.ContainsKey(TypeOf(option));

    /// <summary>An empty value is how a later source takes a key back.</summary>
    public static bool IsEmpty(IConfigurationSection key) => string.IsNullOrWhiteSpace(key.Value) && !key.GetChildren().Any();

    /// <summary>Returns the value of a key that isn't empty, and why it is invalid or absurd.</summary>
    public static (object? Value, string? Problem) Read(IConfigurationSection key, PropertyInfo option)
    {
        if (IsList(option))
        {
            var items = key.GetChildren().Where(static item => !IsEmpty(item)).Select(static item => item.Value).ToArray();
            return string.IsNullOrWhiteSpace(key.Value) && Array.TrueForAll(items, static item => item is not null)
                ? (items, null)
                : (null, $"write a list of names, whose first key is {key.Key}:0");
        }

        if (key.Value is not { Length: > 0 } text) return (null, "write one value instead of a section or list");
        var type = TypeOf(option);
        var (advice, parse) = type.IsEnum ? FormOfEnum(type) : Forms[type];
        return parse(text) is { } value ? (value, WhyAbsurd(option.Name, value, text)) : (null, advice);
    }

    /// <summary>Runs .NET's binder, whose own error names no allowed form.</summary>
    public static void Bind(IConfigurationSection section, IEnumerable<PropertyInfo> settings, Action bind)
    {
        try
        {
            bind();
        }
        catch (InvalidOperationException e) when (WhyUnreadable(section, settings, e.Message) is { } problem)
        {
            throw new InvalidOperationException(problem);
        }
    }

    private static string? WhyUnreadable(IConfigurationSection section, IEnumerable<PropertyInfo> settings, string error)
    {
        foreach (var setting in settings.Where(IsPlain))
        {
            var key = section.GetSection(setting.Name);
            var isMeant = error.Contains($"'{key.Path}'", StringComparison.OrdinalIgnoreCase);
            if (isMeant && Read(key, setting) is (null, { } advice)) return $"{key.Path} is invalid: {advice}";
        }

        return null;
    }

    private static Type TypeOf(PropertyInfo option) => Nullable.GetUnderlyingType(option.PropertyType) ?? option.PropertyType;

    private static bool IsList(PropertyInfo option) =>
        option.PropertyType == typeof(IReadOnlyList<string>) || option.PropertyType == typeof(IList<string>);

    private static (string Advice, Func<string, object?> Parse) FormOfEnum(Type type) => (
        $"write one of {string.Join(", ", Enum.GetNames(type))}",
        text => !text.Contains(',') && Enum.TryParse(type, text, ignoreCase: true, out var one) && Enum.IsDefined(type, one) ? one : null);

    private static string? WhyAbsurd(string name, object value, string text) => value switch
    {
        TimeSpan { Days: > 0 } when !text.Split(':')[0].Contains('.') => $".NET reads its first number as days; {TimeForm}",
        TimeSpan { Ticks: > 0 } when text.Split(':').Length == 2 => $".NET reads its two numbers as hours and minutes; {TimeForm}",
        TimeSpan time => WhyAbsurd(name, time),
        < 0 or < 0L => "it is negative",
        < 1024 or < 1024L when name.EndsWith("Bytes", StringComparison.Ordinal) && name != "CompressFromBytes" =>
            "it counts bytes, and is less than 1 KiB",
        > (1 << 30) when name == "MaxMessageBytes" => "it is more than 1 GiB",
        0 or > 1024 when name is "NewTopicQueues" or "QueuesPerBroker" => "write a number from 1 to 1024",
        > 100_000 when name is "Concurrency" or "ConsumeBatchSize" or "PullBatchSize" => "it is more than 100,000",
        _ => null,
    };

    private static string? WhyAbsurd(string name, TimeSpan time) => (name, time) switch
    {
        ("MinRollbackAge" or "StopGrace", { Ticks: 0 }) => null,
        (_, { TotalMilliseconds: < 1 }) => "it is less than a millisecond",
        // Timers count milliseconds in 31 bits.
        (_, { TotalDays: > 24 }) => "it is more than 24 days",
        ("HeartbeatInterval", { TotalMinutes: >= 2 }) => "brokers drop a client after two minutes without a heartbeat",
        ("ConsumeTimeout" or "InvisibleTime" or "MinRollbackAge" or "DegradedAfter" or "MaxRetryDelay", _) => null,
        (_, { TotalHours: > 1 }) => $"it is more than an hour; {TimeForm}",
        _ => null,
    };
}
