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
        var all = List().ConvertAll(one => (one.Id, one.Parent, Has: one.Words.Contains(variable)));
        var found = all.Where(one => one.Has || one.Id == known).Select(static one => one.Id).ToHashSet();
        while (all.FindAll(one => found.Contains(one.Parent) && !found.Contains(one.Id)) is { Count: > 0 } children)
            found.UnionWith(children.Select(static one => one.Id));
        return found;
    }

    protected override IEnumerable<(int Id, int Parent)> Parents() => List().Select(static one => (one.Id, one.Parent));

    private static List<(int Id, int Parent, string[] Words)> List()
    {
        string[] arguments = ["-xEww", "-o", "pid=", "-o", "ppid=", "-o", "command="];
        using var list = Process.Start(new ProcessStartInfo("/bin/ps", arguments) { RedirectStandardOutput = true })!;
        var all = list.StandardOutput.ReadToEnd().Split('\n').Select(static line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Where(static words => words.Length > 2 && Number(words[0]) > 0)
            .Select(static words => (Number(words[0]), Number(words[1]), words)).ToList();
        list.WaitForExit();
        return all;
    }

    private static int Number(string text) => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var id) ? id : 0;
}
