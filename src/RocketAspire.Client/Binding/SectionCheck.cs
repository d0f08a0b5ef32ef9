using System.Reflection;
using Microsoft.Extensions.Configuration;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Client.Binding;

internal sealed class SectionCheck(IConfiguration configuration, IReadOnlyList<SectionReader> readers, SettingsReport report)
{
    private static readonly string[] Parts = ["Client", "Outbox"];

    // The words of connection strings, the options and other clients, which spelling alone doesn't lead to.
    private static readonly (string Name, string[] Words)[] Synonyms =
    [
        ("Orderly", ["Ordered", "Fifo"]),
        ("UseTls", ["UseSsl", "Ssl", "Tls", "EnableSsl", "EnableTls"]),
        ("ConnectionString", ["NameServers", "NameServer", "NamesrvAddr", "Endpoint", "Endpoints"]),
        ("Broadcasting", ["MessageModel"]),
        ("AccessKey", ["Credentials", "UserName"]),
        ("SecretKey", ["Password", "AccessSecret"]),
        ("Group", ["ConsumerGroup", "ProducerGroup"]),
        ("Subscriptions", ["Topic", "Topics", "Tag", "Tags"]),
        ("Expression", ["Tag", "Tags", "Filter", "Sql"]),
        ("RequestTimeout", ["Timeout"]),
    ];

    // Services may share a file, so a key is known even if this one has no client of its kind.
    private readonly HashSet<ClientKeys> _kinds =
        [ClientKeys.Producer, ClientKeys.Consumer, ClientKeys.Receiver, ClientKeys.Admin, .. readers.Select(static one => one.Keys)];

    private readonly string[] _connections = [.. readers.Select(static reader => reader.Connection).OfType<string>()];

    private IEnumerable<PropertyInfo> Known => _kinds.SelectMany(static kind => kind.All);

    /// <summary>Checks a section of plain values that .NET's binder reads.</summary>
    public static void CheckPlain(IConfigurationSection section, PropertyInfo[] settings, SettingsReport report)
    {
        foreach (var key in KeysOf(section))
        {
            if (Find(settings, key) is not { } setting) report.Unknown(key.Path, Nearest(key.Key, NamesOf(settings)));
            else if (PlainValues.Read(key, setting).Problem is { } problem) report.Doubtful(key.Path, problem);
        }
    }

    public void Run()
    {
        foreach (var key in KeysOf(configuration.GetSection(ClientKeys.Root)).Where(static key => !IsAmong(Parts, key.Key)))
        {
            var isMisplaced = Find(Known, key) is not null || IsAmong(_connections, key.Key);
            report.Unknown(key.Path, isMisplaced ? $"Client:{key.Key}" : Nearest(key.Key, Parts));
        }

        foreach (var name in _connections) CheckConnection(configuration.GetSection($"{ClientKeys.Section}:{name}"));
        var general = configuration.GetSection(ClientKeys.Section);
        if (!string.IsNullOrWhiteSpace(general.Value)) report.Unknown(general.Path, "Client:ConnectionString");
        foreach (var key in KeysOf(general))
        {
            var isSection = key.GetChildren().Any();
            if (isSection && IsAmong(_connections.Select(static name => name.Split(':')[0]), key.Key)) continue;
            if (isSection && IsOtherConnection(key)) CheckConnection(key);
            else CheckKey(general.Path, key);
        }
    }

    /// <summary>Leaves out keys such as <c>//</c> and <c>_comment</c>, which stand for comments in JSON.</summary>
    private static IEnumerable<IConfigurationSection> KeysOf(IConfigurationSection section) =>
        section.GetChildren().Where(static key => key.Key is not ['/' or '_' or '$' or '#', ..] && !PlainValues.IsEmpty(key));

    private static bool IsAmong(IEnumerable<string> names, string name) => names.Contains(name, StringComparer.OrdinalIgnoreCase);

    private static string[] NamesOf(IEnumerable<PropertyInfo> properties) => [.. properties.Select(static one => one.Name).Distinct()];

    private static PropertyInfo? Find(IEnumerable<PropertyInfo> properties, IConfigurationSection key) =>
        properties.FirstOrDefault(one => AreSame(one.Name, key.Key));

    /// <summary>A library or another service may use it.</summary>
    private bool IsOtherConnection(IConfigurationSection section) => Find(Known, section) is null
        && (configuration.GetConnectionString(section.Key) ?? section[nameof(RocketMQClientSettings.ConnectionString)]) is not null;

    private void CheckConnection(IConfigurationSection section)
    {
        // A connection can have the name of a list, whose items then stand in its section.
        var isAlsoKey = Find(Known, section) is not null;
        foreach (var key in KeysOf(section).Where(key => !isAlsoKey || !key.Key.All(char.IsAsciiDigit))) CheckKey(section.Path, key);
    }

    private void CheckKey(string section, IConfigurationSection key)
    {
        if (Find(Known, key) is not { } property)
        {
            ReportUnknown(section, key);
            return;
        }

        var kinds = readers.Where(reader => IsAmong(reader.Sections, section)).Select(static reader => reader.Keys).ToList();
        if (!PlainValues.IsPlain(property))
        {
            CheckSubscriptions(key);
        }
        else if (PlainValues.Read(key, property) is (var value, { } problem))
        {
            if (value is not null && kinds.Exists(kind => Find(kind.Settings, key) is not null)) report.Doubtful(key.Path, problem);
            else report.LeftOut(key.Path, problem);
        }

        if (!kinds.Exists(kind => Find(kind.All, key) is not null)) report.Unread(key.Path);
    }

    private void ReportUnknown(string section, IConfigurationSection key)
    {
        var names = NamesOf(Known);
        if (Synonym(key.Key, names) is { } meant)
            report.Unknown(key.Path, meant);
        else if (Find(_kinds.SelectMany(static kind => kind.OnlyInCode), key) is not null)
            report.LeftOut(key.Path, "only code can set this option");
        else if (_connections.Length == 0 || !key.GetChildren().Any(child => Find(Known, child) is not null))
            report.Unknown(key.Path, Nearest(key.Key, names));
        else
            report.Unknown(key.Path, section == ClientKeys.Section ? $"{section}:{Nearest(key.Key, _connections)}" : section);
    }

    private void CheckSubscriptions(IConfigurationSection list)
    {
        var items = KeysOf(list).ToList();
        if (items.Append(list).Any(static one => !string.IsNullOrWhiteSpace(one.Value)))
            report.Doubtful(list.Path, $"write a list of objects, whose first key is {list.Key}:0:Topic");
        foreach (var item in items) CheckPlain(item, typeof(RocketMQSubscriptionSettings).GetProperties(), report);
    }

    private static bool AreSame(string? first, string? second) => string.Equals(first, second, StringComparison.OrdinalIgnoreCase);

    private static string? Synonym(string word, IReadOnlyList<string> names) =>
        Array.Find(Synonyms, one => names.Contains(one.Name) && one.Words.Any(other => AreSame(other, word))).Name;

    private static string Nearest(string word, IReadOnlyList<string> names) =>
        Synonym(word, names) ?? UnknownKeys.Nearest(word, names) ?? names.MaxBy(name => Likeness(word, name))!;

    /// <summary>Measures how many pairs of letters two names share, which also finds a name with a word more or less.</summary>
    private static double Likeness(string word, string name)
    {
        var shared = Enumerable.Range(0, name.Length - 1).Count(i => word.Contains(name[i..(i + 2)], StringComparison.OrdinalIgnoreCase));
        return (double)shared / (word.Length + name.Length);
    }
}
