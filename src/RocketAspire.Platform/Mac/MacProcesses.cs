using System.Diagnostics;
using System.Globalization;
using RocketAspire.Platform.Unix;

namespace RocketAspire.Platform.Mac;

internal sealed class MacProcesses() : UnixProcesses(stopSignal: 17, continueSignal: 19)
{
    /// <summary>
    /// With -E, ps appends the environment to each command. It hides that of the system's programs, so children count too.
    /// </summary>
    protected override IEnumerable<int> WithVariable(string variable, int? known)
    {
        string[] arguments = ["-xEww", "-o", "pid=", "-o", "ppid=", "-o", "command="];
        using var list = Process.Start(new ProcessStartInfo("/bin/ps", arguments) { RedirectStandardOutput = true })!;
        var all = list.StandardOutput.ReadToEnd().Split('\n').Select(static line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Where(static words => words.Length > 2 && Number(words[0]) > 0)
            .Select(words => (Id: Number(words[0]), Parent: Number(words[1]), Has: words.Contains(variable))).ToList();
        list.WaitForExit();
        var found = all.Where(one => one.Has || one.Id == known).Select(static one => one.Id).ToHashSet();
        while (all.FindAll(one => found.Contains(one.Parent) && !found.Contains(one.Id)) is { Count: > 0 } children)
            found.UnionWith(children.Select(static one => one.Id));
        return found;
    }

    private static int Number(string text) => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var id) ? id : 0;
}
