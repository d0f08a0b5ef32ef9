using System.Diagnostics;
using System.Globalization;
using RocketAspire.Platform.Unix;

namespace RocketAspire.Platform.Mac;

internal sealed class MacProcesses() : UnixProcesses(stopSignal: 17, continueSignal: 19)
{
    /// <summary>With -E, ps appends the environment to each command.</summary>
    protected override IEnumerable<int> WithVariable(string variable)
    {
        using var list = Process.Start(
            new ProcessStartInfo("/bin/ps", ["-xEww", "-o", "pid=", "-o", "command="]) { RedirectStandardOutput = true })!;
        var lines = list.StandardOutput.ReadToEnd().Split('\n', StringSplitOptions.TrimEntries);
        list.WaitForExit();
        return lines.Select(static line => line.Split(' ')).Where(words => words.Contains(variable))
            .Select(static words => int.TryParse(words[0], NumberStyles.None, CultureInfo.InvariantCulture, out var id) ? id : 0)
            .Where(static id => id > 0);
    }
}
