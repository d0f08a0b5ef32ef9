namespace RocketAspire.Clusters.Settings;

/// <summary>Words that stay text in a shell, a file name and a systemd unit.</summary>
internal static class PlainWords
{
    public const string Allowed = "letters, digits and . _ - + @";

    public static bool IsPlain(string word) => word.All(static c => char.IsLetterOrDigit(c) || c is '.' or '_' or '-' or '+' or '@');

    /// <summary>Whether it is a full path of Linux that a script can use without quotes.</summary>
    public static bool IsPlainPath(string path) => path.StartsWith('/') && path.Split('/').All(IsPlain);
}
