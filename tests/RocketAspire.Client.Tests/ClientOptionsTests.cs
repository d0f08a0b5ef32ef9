using System.Globalization;
using System.Reflection;
using System.Text.RegularExpressions;
using RocketAspire.Client.Binding;
using RocketAspire.Docs.Tests;

namespace RocketAspire.Client.Tests;

/// <summary>The page of client options has each option of the code, with its clients, its place and its default.</summary>
public sealed partial class ClientOptionsTests
{
    private const string Page = "docs/client-options.md";
    private const int MiB = 1 << 20;

    private static readonly Kind[] Kinds =
    [
        new("producer", typeof(RocketMQProducerOptions), typeof(RocketMQProducerSettings), ClientKeys.Producer),
        new("consumer", typeof(RocketMQConsumerOptions), typeof(RocketMQConsumerSettings), ClientKeys.Consumer),
        new("receiver", typeof(RocketMQReceiverOptions), typeof(RocketMQReceiverSettings), ClientKeys.Receiver),
        new("pull", typeof(RocketMQLitePullOptions), null, null),
        new("admin", typeof(RocketMQClientOptions), typeof(RocketMQClientSettings), ClientKeys.Admin),
    ];

    private static IEnumerable<string> Names => Kinds.SelectMany(static kind => kind.Properties).Select(static one => one.Name).Distinct();

    [Fact]
    public void The_table_has_each_option_once_with_its_clients_and_place() => Assert.Equal(
        Names.Select(static name => $"`{name}` | {ClientsOf(name)} | {PlaceOf(name)}").Order(StringComparer.Ordinal),
        Rows(Page).Select(static cells => string.Join(" | ", cells[..3])).Order(StringComparer.Ordinal));

    [Fact]
    public void Each_default_is_that_of_the_code() => Assert.All(Rows(Page), static cells =>
    {
        var name = cells[0].Trim('`');
        var defaults = Kinds.Select(kind => Format(name, kind.DefaultOf(name))).OfType<string>().Distinct().ToList();
        // The page describes other defaults in words: those that are null, and one that depends on the machine's memory.
        if (defaults.Count == 0 || name == nameof(RocketMQConsumerOptions.TotalPrefetchBytes))
            Assert.DoesNotMatch(@"^(\d|`true`|`false`)", cells[3]);
        else Assert.Equal(defaults, [cells[3]]);
        Assert.NotEmpty(cells[4]);
    });

    [Fact]
    public void The_Chinese_table_has_the_same_options_and_defaults() =>
        Assert.Equal(Rows(Page).Select(Outline), Rows(Manual.TwinOf(Page)).Select(Outline));

    private static string Outline(string[] cells) => cells[0] + string.Concat(NumberOrCode().Matches(cells[3]));

    private static string ClientsOf(string name)
    {
        var having = Kinds.Where(kind => kind.Properties.Any(one => one.Name == name)).ToList();
        return Kinds.Except(having).ToList() switch
        {
            [] => "all",
            [var only] => $"all but {only.Name}",
            _ => string.Join(", ", having.Select(static kind => kind.Name)),
        };
    }

    private static string PlaceOf(string name)
    {
        var keys = Kinds.Select(static kind => kind.Keys).OfType<ClientKeys>().ToList();
        if (keys.SelectMany(static one => one.Settings).Any(one => one.Name == name)) return "settings";
        return keys.SelectMany(static one => one.Options).Any(one => one.Name == name) ? "options" : "code";
    }

    private static string? Format(string name, object? value) => value switch
    {
        bool flag => flag ? "`true`" : "`false`",
        Enum => $"`{value}`",
        TimeSpan { Seconds: 0 } time => $"{time.TotalMinutes} min",
        TimeSpan time => $"{time.TotalSeconds} s",
        int number => Format(name, (long)number),
        long number when number % MiB == 0 && name.EndsWith("Bytes", StringComparison.Ordinal) => $"{number / MiB} MiB",
        long number => number.ToString("N0", CultureInfo.InvariantCulture),
        _ => null,
    };

    private static IEnumerable<string[]> Rows(string page) =>
        from line in File.ReadAllLines(Manual.PathOf(page))
        where line.StartsWith("| `", StringComparison.Ordinal)
        select line[2..^2].Split(" | ");

    [GeneratedRegex(@"[\d,]*\d|`\w+`")]
    private static partial Regex NumberOrCode();

    private sealed record Kind(string Name, Type Options, Type? Settings, ClientKeys? Keys)
    {
        public IEnumerable<PropertyInfo> Properties => Options.GetProperties().Concat(Settings?.GetProperties() ?? []);

        /// <summary>A setting that is null leaves the option's default in place.</summary>
        public object? DefaultOf(string name) => Read(Settings, name) ?? Read(Options, name);

        private static object? Read(Type? type, string name) => type?.GetProperty(name)?.GetValue(Activator.CreateInstance(type));
    }
}
