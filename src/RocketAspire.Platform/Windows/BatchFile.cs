using System.Diagnostics;

namespace RocketAspire.Platform.Windows;

/// <summary>cmd.exe reads the arguments of a batch file by its own rules, in which &amp;, |, ^ and % have meanings.</summary>
internal static class BatchFile
{
    /// <summary>Makes cmd.exe pass the arguments on unchanged. Other programs need no change.</summary>
    public static ProcessStartInfo Wrap(ProcessStartInfo start)
    {
        if (Path.GetExtension(start.FileName).ToUpperInvariant() is not (".BAT" or ".CMD")) return start;
        var line = string.Join(' ', start.ArgumentList.Prepend(start.FileName).Select(Quote));
        start.ArgumentList.Clear();
        // With /s, cmd.exe removes the outer quotes and no others.
        (start.FileName, start.Arguments) = (Path.Combine(Environment.SystemDirectory, "cmd.exe"), $"/d /e:on /v:off /s /c \"{line}\"");
        return start;
    }

    private static string Quote(string word)
    {
        if (word.Length > 0 && word.All(static sign => char.IsLetterOrDigit(sign) || "-_./:\\@+".Contains(sign))) return word;
        // The program reads backslashes before a quote in pairs. An empty part of a variable after each % keeps it from naming one.
        var parts = word.Split('"').Select(static part => part + new string('\\', part.Length - part.TrimEnd('\\').Length));
        return $"\"{string.Join("\"\"", parts).Replace("%", "%%cd:~,%", StringComparison.Ordinal)}\"";
    }
}
