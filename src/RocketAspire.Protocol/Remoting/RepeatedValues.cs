using System.Text;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Protocol.Remoting;

/// <summary>
/// Gives one string for a value that one send after the other repeats: topic, group, small numbers. A table of the last ones; a value that
/// another one has displaced is made anew.
/// </summary>
internal static class RepeatedValues
{
    private const int LongestValue = 64;

    // Times and ids: they seldom come twice, and would displace those that do.
    private const int LongestNumber = 4;

    // They contain the message's id.
    private const string SendProperties = "i";

    private static readonly string?[] Table = new string?[256];

    /// <summary>The value of a field. Those of sends and of their answers come from the table.</summary>
    public static string Of(string key, ReadOnlySpan<byte> utf8) =>
        HeaderText.Character(utf8)
        ?? (key is ({ Length: 1 } and not SendProperties) or MessageProperties.MsgRegion or MessageProperties.TraceSwitch
            ? Get(utf8)
            : Encoding.UTF8.GetString(utf8));

    private static string Get(ReadOnlySpan<byte> utf8)
    {
        if (utf8.IsEmpty) return "";
        if (utf8.Length > LongestValue || (utf8.Length > LongestNumber && char.IsAsciiDigit((char)utf8[0])))
            return Encoding.UTF8.GetString(utf8);
        var hash = (utf8[0] * 31) + (utf8[^1] * 131) + (utf8[utf8.Length / 2] * 7) + (utf8.Length * 67);
        ref var slot = ref Table[hash % Table.Length];
        // Read once: another thread may put its own value there.
        var last = Volatile.Read(ref slot);
        if (last is not null && last.Length == utf8.Length && Ascii.Equals(utf8, last)) return last;
        var text = Encoding.UTF8.GetString(utf8);
        Volatile.Write(ref slot, text);
        return text;
    }
}
