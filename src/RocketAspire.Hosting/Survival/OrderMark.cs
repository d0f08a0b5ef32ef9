using System.Reflection;
using System.Text;
using System.Text.Json;
using RocketAspire.Operations;

namespace RocketAspire.Hosting.Survival;

/// <summary>Recognizes an order's messages by its id, as a word in their keys, properties or body.</summary>
internal sealed class OrderMark(object id)
{
    /// <summary>A shorter number may as well be a price or a year.</summary>
    private const int ShortestNumber = 5;

    private readonly string[] _forms = FormsOf(ValueOf(id));

    /// <summary>All parts of a message in which an application can put an id.</summary>
    public static string TextOf(StoredMessage stored)
    {
        var message = stored.Received;
        string?[] parts =
        [
            .. message.Keys, .. message.UserProperties.Values, message.ShardingKey, message.LiteTopic, message.MessageId,
            Encoding.UTF8.GetString(stored.Body.Span),
        ];
        return string.Join('\n', parts);
    }

    public bool IsIn(string text) => Array.Exists(_forms, form => HasWord(text, form));

    /// <summary>A message has only the value of an id such as <c>OrderId(Guid Value)</c>.</summary>
    private static object ValueOf(object id)
    {
        if (id is IConvertible or Guid) return id;
        var properties = id.GetType().GetProperties(BindingFlags.Public | BindingFlags.Instance);
        return properties is [var only] && only.GetIndexParameters() is [] ? only.GetValue(id) ?? id : id;
    }

    private static string[] FormsOf(object value)
    {
        if (value is Guid guid) return [guid.ToString("D"), guid.ToString("N")];
        var text = FormattableString.Invariant($"{value}");
        var isAmbiguous = text.Length < ShortestNumber && text.All(char.IsAsciiDigit);
        // System.Text.Json escapes characters such as '+' and all that aren't ASCII.
        return isAmbiguous ? [] : [text, JsonEncodedText.Encode(text).Value];
    }

    private static bool HasWord(string text, string word)
    {
        for (var at = Find(0); at >= 0; at = Find(at + 1))
        {
            // A digit beside it makes another id. A letter doesn't, as in order1234567.
            if (!IsDigitAt(at - 1) && !IsDigitAt(at + word.Length)) return true;
        }

        return false;

        int Find(int from) => text.IndexOf(word, from, StringComparison.OrdinalIgnoreCase);

        bool IsDigitAt(int index) => index >= 0 && index < text.Length && char.IsAsciiDigit(text[index]);
    }
}
