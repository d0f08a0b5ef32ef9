using System.Text.RegularExpressions;
using RocketAspire.Client;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting;
using RocketAspire.Platform;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Input;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace RocketAspire.Clusters.Settings;

/// <summary>
/// Reads and writes a YAML file of topics, groups and permissions, without secrets. Each key is one row of a table here;
/// <c>topics.schema.json</c> describes the same keys for editors.
/// </summary>
/// <remarks>A test compares the table with that schema.</remarks>
internal static partial class TopicsFile
{
    public static readonly IReadOnlyDictionary<string, int> Permissions =
        new Dictionary<string, int> { ["rw"] = PermName.ReadWrite, ["r"] = PermName.Read, ["w"] = PermName.Write, ["none"] = 0 };

    private const int MostBytes = 16 * 1024 * 1024;

    /// <summary>The YAML library needs far more memory for a value than its text has.</summary>
    private const int MostNodes = 1_000_000;

    private const string SplitAdvice = "split it, and give each part its own --prefix if you apply it with --prune";

    private static readonly string[] Kinds = ["normal", "fifo", "delay", "transaction", "priority", "lite"];
    private static readonly string[] Actions = ["Pub", "Sub", "Create", "Update", "Delete", "Get", "List", "All"];

    private static readonly Item<DeclaredTopic> Topic = new("name", static name => new(name), static one => one.Name, Check,
    [
        new("queues",
            static (one, map, key) => one with { Queues = map.Number(key, 1, DeclaredTopic.MaxQueues) },
            static one => one.Queues),
        new("kind",
            static (one, map, key) => one with { Kind = map.Choice(key, Kinds) is { } kind ? Enum.Parse<TopicKind>(kind, true) : null },
            static one => one.Kind?.ToString().ToLowerInvariant()),
        new("permission",
            static (one, map, key) => one with { Permission = map.Choice(key, [.. Permissions.Keys]) is { } p ? Permissions[p] : null },
            static one => Permissions.FirstOrDefault(pair => pair.Value == one.Permission).Key),
        new("brokers", static (one, map, key) => one with { Brokers = map.Texts(key) }, static one => ListOf(one.Brokers)),
        new("attributes", static (one, map, key) => one with { Attributes = map.Pairs(key) }, static one => MapOf(one.Attributes)),
    ]);

    private static readonly Item<(string Topic, string Tags)> Subscription =
        new("topic", static topic => (topic, "*"), static one => one.Topic, static (_, _) => { },
            [new("tags", static (one, map, key) => (one.Topic, map.Text(key) ?? one.Tags), static one => one.Tags)]);

    private static readonly Item<DeclaredGroup> Group = new("name", static name => new(name), static one => one.Name, Check,
    [
        new("ordered", static (one, map, key) => one with { IsOrdered = map.Truth(key) }, static one => one.IsOrdered),
        new("pop", static (one, map, key) => one with { Pops = map.Truth(key) }, static one => one.Pops),
        new("maxRetries",
            static (one, map, key) => one with { MaxRetries = map.Number(key, 0, int.MaxValue) },
            static one => one.MaxRetries),
        new("consume", static (one, map, key) => one with { MayConsume = map.Truth(key) }, static one => one.MayConsume),
        new("attributes", static (one, map, key) => one with { Attributes = map.Pairs(key) }, static one => MapOf(one.Attributes)),
        new("subscriptions",
            static (one, map, key) => one with { Subscriptions = [.. Subscription.Read(map, key) ?? []] },
            static one => one.Subscriptions.IsEmpty ? null : Subscription.Write(one.Subscriptions)),
    ]);

    private static readonly Item<PolicyEntryInfo> Rule =
        new("resource", static resource => new(resource, [], [], AclInfo.Allow), static one => one.Resource!, Check,
        [
            new("actions",
                static (one, map, key) => one with { Actions = [.. map.Texts(key).Select(action => map.OneOf(key, action, Actions))] },
                static one => one.Actions),
            new("deny",
                static (one, map, key) => map.Truth(key) == true ? one with { Decision = AclInfo.Deny } : one,
                static one => AclInfo.Deny.Equals(one.Decision, StringComparison.OrdinalIgnoreCase) ? true : null),
            new("from", static (one, map, key) => one with { SourceIps = map.Texts(key) }, static one => ListOf(one.SourceIps)),
        ]);

    private static readonly Item<ListedAccount> Account =
        new("name", static name => new(name, null, null), static one => one.Name, static (_, _) => { },
        [
            new("administrator",
                static (one, map, key) => one with { IsAdministrator = map.Truth(key) },
                static one => one.IsAdministrator),
            new("permissions",
                static (one, map, key) => one with { Permissions = Rule.Read(map, key) },
                static one => Rule.Write(one.Permissions)),
        ]);

    public static string Schema
    {
        get
        {
            using var reader = new StreamReader(typeof(TopicsFile).Assembly.GetManifestResourceStream("topics.schema.json")!);
            return reader.ReadToEnd();
        }
    }

    /// <param name="shown">The path as the user wrote it.</param>
    public static DeclarationSet Read(string path, string shown)
    {
        try
        {
            using var file = EditedFile.Open(path);
            return Read(file, shown);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            var reason = e is FileNotFoundException or DirectoryNotFoundException ? $"there is no file {path}"
                : Directory.Exists(path) ? "this is a folder, not a file"
                : e.Message;
            throw new RocketMQSettingException($"{shown}: {reason}");
        }
    }

    public static DeclarationSet Read(Stream input, string shown)
    {
        var content = EditedFile.ReadBytes(input, MostBytes)
            ?? throw new RocketMQSettingException($"{shown}: the file is larger than {MostBytes >> 20} MiB; {SplitAdvice}");
        var written = WrittenText.Decode(content);
        if (written.DoubtfulLine() is { } line) throw new RocketMQSettingException($"{shown}:{line}: {WrittenText.NotUtf8}");
        var root = new YamlFields(shown, Parse(written.Text, shown), "version", "topics", "groups", "accounts", "$schema",
            YamlFields.Extensions);
        if (root.Text("version") is { } version and not "1")
            throw root.Wrong("version", $"version {version} is unknown; this release reads version 1");
        return new(Topic.Read(root, "topics"), Group.Read(root, "groups"), Account.Read(root, "accounts"));
    }

    public static string Write(DeclarationSet set) => Yaml.Write(Yaml.Map(
        ("version", 1),
        ("topics", Topic.Write(set.Topics)),
        ("groups", Group.Write(set.Groups)),
        ("accounts", Account.Write(set.Accounts))));

    /// <summary>Reads the one document of a YAML file.</summary>
    /// <param name="whenEmpty">The advice for a file without a document.</param>
    public static YamlNode Parse(string text, string shown, string whenEmpty = "rocketmq export writes one")
    {
        var (stream, line) = (new YamlStream(), 1L);
        try
        {
            var shape = new YamlShape();
            for (var parser = new Parser(new StringReader(text)); parser.MoveNext(); line = parser.Current!.End.Line)
            {
                shape.Check(parser.Current!);
                if (shape.Nodes > MostNodes)
                    throw new RocketMQSettingException($"{shown}: the file has more than {MostNodes} keys and values; {SplitAdvice}");
            }

            stream.Load(new StringReader(text));
        }
        catch (Exception e) when (e is YamlException or InvalidOperationException or ArgumentException)
        {
            line = e is YamlException { Start.Line: > 1 } known ? known.Start.Line : line;
            var advice = AdviceFor(text, line);
            throw new RocketMQSettingException(
                $"{shown}:{line}: this is no YAML: {e.Message.ReplaceLineEndings(" ").TrimEnd('.')}{advice}");
        }

        return stream.Documents.Where(static one => one.RootNode is not YamlScalarNode { Value: "" }).ToList() switch
        {
            [var only] => only.RootNode,
            [] => throw new RocketMQSettingException($"{shown}:1: the file is empty; {whenEmpty}"),
            var several => throw new RocketMQSettingException($"{shown}:{several[1].RootNode.Start.Line}: the file has a second document"),
        };
    }

    private static string AdviceFor(string text, long line)
    {
        var lines = text.Split('\n');
        if (BareStar().IsMatch(lines.ElementAtOrDefault((int)line - 1) ?? ""))
            return "; YAML takes * for an alias, so write it in quotes: \"*\"";
        if (Array.FindIndex(lines, LookAlike().IsMatch) is >= 0 and var index)
            return $"; line {index + 1} has a non-breaking or full-width blank or colon, so type a plain one";
        return text.Contains("\n\t", StringComparison.Ordinal) ? "; indent with spaces, not tabs" : "";
    }

    [GeneratedRegex(@"[\s\[,]\*([\s\]},]|$)")]
    private static partial Regex BareStar();

    [GeneratedRegex(@"^[^#]*[\u00a0\u3000\uff1a]")]
    private static partial Regex LookAlike();

    private static void Check(DeclaredTopic topic, YamlFields fields)
    {
        var wrong = topic.Kind is not null && topic.Attributes.ContainsKey(TopicAttributes.MessageType)
            ? $"{TopicAttributes.MessageType} repeats the kind"
            : TopicAttributes.TryChange(null, topic.Attributes.Signed(), isNew: true, out _);
        if (wrong is not null) throw fields.Wrong("attributes", "attributes: " + wrong);
        if (topic.Problem is { } problem) throw fields.Wrong("name", problem);
    }

    private static void Check(DeclaredGroup group, YamlFields fields)
    {
        if (TopicAttributes.TryChangeGroup(null, group.Attributes.Signed(), isNew: true, out _) is { } wrong)
            throw fields.Wrong("attributes", "attributes: " + wrong);
        if (group.Problem is { } problem) throw fields.Wrong("name", problem);
    }

    private static void Check(PolicyEntryInfo rule, YamlFields fields)
    {
        var resource = rule.Resource!;
        if (resource != "*" && resource.Split(':', 2) is not ["Topic" or "Group" or "Cluster" or "Namespace", { Length: > 0 }])
            throw fields.Wrong("resource", $"resource: '{resource}' is not allowed; write Topic:name, Group:name, Cluster:name or \"*\"");
        if (rule.Actions.Count == 0) throw fields.Wrong(null, "actions is missing");
    }

    private static string[]? ListOf(IReadOnlyList<string>? texts) => texts is null or [] ? null : [.. texts];

    private static Dictionary<string, string>? MapOf(IReadOnlyDictionary<string, string> pairs) =>
        pairs.Count == 0 ? null : pairs.ToDictionary();

    /// <param name="Read">Returns the item with the key's value from the map.</param>
    /// <param name="Write">Returns the key's value; null leaves the key out.</param>
    private sealed record Key<T>(string Name, Func<T, YamlFields, string, T> Read, Func<T, object?> Write);

    /// <summary>The format of a list's items.</summary>
    /// <param name="nameKey">The key that names an item.</param>
    /// <param name="check">Throws for a mistake that no single key shows.</param>
    private sealed class Item<T>(string nameKey, Func<string, T> create, Func<T, string> nameOf, Action<T, YamlFields> check, Key<T>[] keys)
    {
        public List<T>? Read(YamlFields parent, string list) => parent.Items(list, [nameKey, .. keys.Select(static key => key.Name)], map =>
        {
            var item = keys.Aggregate(create(map.Required(nameKey)), (one, key) => key.Read(one, map, key.Name));
            check(item, map);
            return item;
        });

        /// <summary>An empty list says that there are none, and a missing one leaves that open.</summary>
        public object[]? Write(IReadOnlyList<T>? items) => items is null
            ? null
            : [.. items.Select(item => Yaml.Map([(nameKey, nameOf(item)), .. keys.Select(key => (key.Name, key.Write(item)))]))];
    }
}
