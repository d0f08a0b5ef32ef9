using System.Globalization;
using System.Text;
using RocketAspire.Platform;
using RocketAspire.Store.Devices;

namespace RocketAspire.Store.Queues;

/// <summary>Which folder in <c>consumequeue</c> belongs to which topic. Used under the dispatcher's gate.</summary>
/// <remarks>
/// <para>
/// A folder has its topic's name, as at Apache. Where the file system refuses that name (<c>a|b</c> on Windows) or takes it for another
/// topic's (<c>Orders</c> and <c>orders</c> on Windows and macOS), the folder gets an escaped name, which every system reads.
/// </para>
/// <para>
/// Windows also refuses names such as <c>NUL</c>. Apache's broker doesn't find the queues in an escaped folder. A retry topic whose escaped
/// name would exceed 255 characters keeps its plain name, which these systems may refuse.
/// </para>
/// </remarks>
internal sealed class TopicFolders(IStorageDevice device, string root)
{
    // No valid topic has these characters.
    private const char Mark = '=';
    private const char Capital = '^';
    private const char Bar = '!';

    private const int LongestName = 255;

    private readonly Dictionary<string, string> _folders = [];

    /// <summary>Reads which folders there are.</summary>
    /// <returns>The folders by topic.</returns>
    public IReadOnlyDictionary<string, string> Load()
    {
        _folders.Clear();
        foreach (var entry in device.List(root))
        {
            if (!entry.IsDirectory) continue;
            var topic = Unescape(entry.Name) ?? entry.Name;
            if (_folders.TryAdd(topic, Path.Combine(root, entry.Name))) continue;

            // Apache's broker writes the plain folder beside an escaped one. The start takes what that one lacks from the log.
            device.DeleteDirectory(Path.Combine(root, Escape(topic)));
            _folders[topic] = Path.Combine(root, topic);
        }

        return _folders;
    }

    public string? Find(string topic) => _folders.GetValueOrDefault(topic);

    /// <summary>The topic's folder, which the caller creates.</summary>
    public string GetOrAssign(string topic)
    {
        if (Find(topic) is { } known) return known;
        var plain = Path.Combine(root, topic);
        var isUsable = topic[0] != Mark && SystemFiles.Current.IsAllowedName(topic) && !device.DirectoryExists(plain) && TryCreate(plain);
        return _folders[topic] = !isUsable && Escape(topic) is { Length: <= LongestName } escaped ? Path.Combine(root, escaped) : plain;
    }

    /// <summary>Only a try tells whether Linux has mounted a file system with Windows' rules, such as exFAT or a share.</summary>
    private bool TryCreate(string folder)
    {
        if (SystemFiles.IsPortableName(Path.GetFileName(folder))) return true;
        try
        {
            device.CreateDirectory(folder);
            return true;
        }
        catch (IOException e) when (e is not StorageFullException)
        {
            return false;
        }
    }

    /// <summary>Call it when the folder is deleted.</summary>
    public void Remove(string topic) => _folders.Remove(topic);

    /// <summary>At most two characters for each of a valid topic, so that a user's longest topic fits a file name.</summary>
    internal static string Escape(string topic)
    {
        var name = new StringBuilder().Append(Mark);
        foreach (var letter in topic)
        {
            if (letter is (>= 'a' and <= 'z') or (>= '0' and <= '9') or '%' or '_' or '-') name.Append(letter);
            else if (char.IsAsciiLetterUpper(letter)) name.Append(Capital).Append(char.ToLowerInvariant(letter));
            else if (letter == '|') name.Append(Bar);
            else name.Append(CultureInfo.InvariantCulture, $"{Mark}{(int)letter:x4}");
        }

        return name.ToString();
    }

    /// <returns>Null for a name that <see cref="Escape"/> doesn't make.</returns>
    internal static string? Unescape(string name)
    {
        if (name is not [Mark, _, ..]) return null;
        var topic = new StringBuilder();
        for (var rest = name.AsSpan(1); !rest.IsEmpty;)
        {
            var (letter, length) = rest switch
            {
                [Capital, var small, ..] => (char.ToUpperInvariant(small), 2),
                [Bar, ..] => ('|', 1),
                [Mark, _, _, _, _, ..] when ushort.TryParse(rest[1..5], NumberStyles.HexNumber, null, out var code) => ((char)code, 5),
                _ => (rest[0], 1),
            };
            topic.Append(letter);
            rest = rest[length..];
        }

        return topic.ToString() is var text && QueueTable.CanName(text) && Escape(text) == name ? text : null;
    }
}
