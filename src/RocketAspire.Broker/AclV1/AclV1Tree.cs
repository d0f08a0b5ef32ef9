using YamlDotNet.Core;
using YamlDotNet.Core.Events;
using YamlDotNet.RepresentationModel;

namespace RocketAspire.Broker.AclV1;

/// <summary>Reads the YAML of a file of rules, with a stack and a time that the length of the file bounds.</summary>
internal static class AclV1Tree
{
    // Rules nest four levels deep. The library reads, compares and writes nodes by recursion.
    private const int MaxDepth = 32;

    // Enough for hundreds of accounts that share one list of topics by an alias.
    private const int MaxGrowth = 200;

    /// <summary>The top mapping; null when there is none.</summary>
    /// <exception cref="AclV1Exception">It isn't YAML of such a file.</exception>
    public static YamlMappingNode? Parse(ReadOnlySpan<byte> content, out int changedLine)
    {
        var text = AclV1Text.Read(content, out changedLine);
        var yaml = new YamlStream();
        try
        {
            CheckSize(text);
            yaml.Load(new StringReader(text));
        }
        catch (YamlException e)
        {
            throw new AclV1Exception($"line {e.Start.Line}: {e.Message}");
        }
        catch (Exception e) when (e is InvalidOperationException or ArgumentException)
        {
            // The library reports some errors of syntax in this way.
            throw new AclV1Exception($"is not valid YAML: {e.Message}");
        }

        if (yaml.Documents.Count == 0 || yaml.Documents[0].RootNode is YamlScalarNode { Value: null or "" }) return null;
        return yaml.Documents[0].RootNode as YamlMappingNode
            ?? throw new AclV1Exception("its top must be a mapping with globalWhiteRemoteAddresses and accounts");
    }

    /// <summary>Measures the tree as if each alias were written out.</summary>
    private static void CheckSize(string text)
    {
        var parser = new Parser(new StringReader(text));
        var anchors = new Dictionary<AnchorName, (long Size, int Height)>();
        var size = 0L;
        while (parser.MoveNext())
        {
            if (parser.Current is NodeEvent or AnchorAlias) Measure(1);
        }

        // Reads the node that begins at the current event, and returns its height.
        int Measure(int depth)
        {
            var (start, before, height) = (parser.Current!, size, 1);
            var anchor = (start as NodeEvent)?.Anchor ?? AnchorName.Empty;
            // An alias inside the node of its own anchor would be a cycle.
            if (!anchor.IsEmpty) anchors.Remove(anchor);
            if (start is AnchorAlias alias)
            {
                if (!anchors.TryGetValue(alias.Value, out var named)) throw Wrong(start, $"*{alias.Value} names no earlier value");
                (size, height) = (size + named.Size, named.Height);
            }

            size += 1 + ((start as Scalar)?.Value.Length ?? 0);
            if (depth + height - 1 > MaxDepth) throw Wrong(start, $"is nested more than {MaxDepth} levels deep");
            if (size > (long)MaxGrowth * text.Length) throw Wrong(start, $"aliases make the file more than {MaxGrowth} times longer");
            while (start is SequenceStart or MappingStart && parser.MoveNext() && parser.Current is NodeEvent or AnchorAlias)
                height = Math.Max(height, 1 + Measure(depth + 1));
            if (!anchor.IsEmpty) anchors[anchor] = (size - before, height);
            return height;
        }
    }

    private static AclV1Exception Wrong(ParsingEvent at, string problem) => new($"line {at.Start.Line}: {problem}");
}
