using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;
using RocketAspire.Client;
using RocketAspire.TestSupport;

namespace RocketAspire.EarlierReleases.Long.Tests.Commands;

/// <summary>
/// Runs a transcript's commands, each in a folder of its own, and writes down what they say, with names in place of what differs
/// from run to run.
/// </summary>
internal sealed partial class CommandRunner(Executables programs, Transcript transcript) : IDisposable
{
    private const string Until = "until ";

    /// <summary>A blank at a line's end, which editors remove.</summary>
    private const string Blank = "<blank>";

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    /// <summary>What .NET needs to start a program; any other variable could change what it says.</summary>
    private static readonly string[] Needed = ["PATH", "DOTNET_ROOT", "DOTNET_ROOT_X64", "SystemRoot"];

    /// <summary>Each system has its own words for it.</summary>
    private static readonly string Refused = new SocketException((int)SocketError.ConnectionRefused).Message;

    private readonly TemporaryFolder _folder = new();
    private readonly ConcurrentDictionary<string, string> _ports = new(StringComparer.Ordinal);
    private readonly List<RunningProgram> _servers = [];
    private int _runs;

    /// <summary>The first <c>id</c> with a text that a command gave in JSON.</summary>
    private string? _messageId;

    /// <summary>Starts the servers that the commands ask, and waits until they form a cluster.</summary>
    public async Task StartServersAsync()
    {
        foreach (var server in transcript.Servers)
        {
            var program = Start(server, MakeFolder());
            _servers.Add(program);
            await program.SaysAsync(server.Remark[Until.Length..], Limit);
        }

        if (_servers.Count == 0) return;
        await using var connection = new RocketMQConnection(
            new RocketMQClientOptions { NameServers = [WithPorts("127.0.0.1:<namesrv-port>")], RequestTimeout = Limit });
        // Each transcript has one name server and one group of brokers.
        await Eventually.TrueAsync("the name server to know all brokers and their master", async () =>
            (await new RocketMQAdmin(connection).GetClusterInfoAsync()).BrokerAddrTable.Values.SingleOrDefault()
                is { MasterAddress: not null } group && group.BrokerAddrs.Count == _servers.Count - 1, Limit);
    }

    /// <returns>Output, errors, the exit code and the files that it left, each line marked.</returns>
    public async Task<IReadOnlyList<string>> RunAsync(Step command)
    {
        var folder = MakeFolder();
        var before = Files(folder);
        using var program = Start(command, folder);
        if (!command.Remark.StartsWith(Until, StringComparison.Ordinal))
        {
            var code = await EndAsync(program);
            var left = Describe(folder, Files(folder).Except(before));
            var output = program.Output;
            if (command.Remark == Difference.Fields)
            {
                if (MessageId().Match(output) is { Success: true } id) Interlocked.CompareExchange(ref _messageId, id.Value, null);
                output = string.Join('\n', JsonFields.Of(output));
            }

            return [.. Lines("> ", output, folder), .. Lines("! ", program.Errors, folder), code, .. left];
        }

        // Of a server only the line that was waited for counts: the others are its log.
        var text = command.Remark[Until.Length..];
        await program.SaysAsync(text, Limit);
        program.Process.AskToStop();
        var end = await EndAsync(program);
        var said = Lines("> ", program.Output, folder).Where(line => line.Contains(text, StringComparison.Ordinal));
        return [.. said, .. Lines("! ", program.Errors, folder), end];
    }

    public void Dispose()
    {
        foreach (var server in _servers) server.Dispose();
        _folder.Dispose();
    }

    /// <summary>The exit code, or that there is none: then it is killed.</summary>
    private static async Task<string> EndAsync(RunningProgram program)
    {
        try
        {
            var code = await program.ExitAsync(Limit);
            return $"= {code}";
        }
        catch (TimeoutException)
        {
            program.Kill();
            await program.ExitAsync(Limit);
            return $"= none, it ran on after {Limit.TotalSeconds:0} s";
        }
    }

    private static List<string> Files(string folder) =>
        [.. Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories)
            .OrderBy(static file => file.Replace('\\', '/'), StringComparer.Ordinal)];

    private RunningProgram Start(Step step, string folder)
    {
        var line = programs == Executables.Today ? Difference.Upgraded(step.Text) : step.Text;
        var text = line.Replace("<message-id>", _messageId, StringComparison.Ordinal);
        var words = Word().Matches(WithPorts(text)).Select(static word => word.Value.Trim('\'')).ToList();
        var variables = words.TakeWhile(static word => word.Contains('=', StringComparison.Ordinal)).ToList();
        var input = words.IndexOf("<<<");
        var arguments = words[(variables.Count + 1)..(input < 0 ? words.Count : input)];
        var start = new ProcessStartInfo(programs[words[variables.Count]], arguments);
        start.WorkingDirectory = folder;
        foreach (var name in start.Environment.Keys.Except(Needed, StringComparer.OrdinalIgnoreCase).ToList())
            start.Environment.Remove(name);
        // Whatever a program keeps for its user stays in the folder.
        foreach (var name in (string[])["HOME", "PWD", "TMPDIR", "USERPROFILE", "TMP"]) start.Environment[name] = folder;
        foreach (var variable in variables.Select(static word => word.Split('=', 2))) start.Environment[variable[0]] = variable[1];
        return RunningProgram.WithClosedInput(start.Stoppable(), input < 0 ? null : words[input + 1]);
    }

    private string MakeFolder()
    {
        var folder = _folder[string.Create(CultureInfo.InvariantCulture, $"{Interlocked.Increment(ref _runs)}")];
        Directory.CreateDirectory(folder);
        foreach (var input in transcript.Inputs)
        {
            var path = Path.Combine(folder, input.Text);
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllLines(path, input.More.Select(line => WithPorts(line.Length > 2 ? line[2..] : "")));
        }

        return folder;
    }

    /// <summary>Each file with its text. A file with the text of an earlier file names that file instead.</summary>
    private IEnumerable<string> Describe(string folder, IEnumerable<string> files)
    {
        var known = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var file in files)
        {
            var isRunnable = !OperatingSystem.IsWindows() && File.GetUnixFileMode(file).HasFlag(UnixFileMode.UserExecute);
            var (name, text) = (Path.GetRelativePath(folder, file) + (isRunnable ? "*" : ""), File.ReadAllText(file));
            var isNew = known.TryAdd(text, name);
            yield return isNew ? $"+ {name}" : $"+ {name} as {known[text]}";
            if (!isNew) continue;
            foreach (var line in Lines("| ", text, folder)) yield return line;
        }
    }

    private IEnumerable<string> Lines(string mark, string text, string folder) =>
        text.Length == 0 ? [] : text.TrimEnd('\n').Split('\n').Select(line => (mark + WithNames(line, folder)).TrimEnd());

    private string WithPorts(string text) => PortName().Replace(
        text.Replace(Blank, " ", StringComparison.Ordinal),
        name => _ports.GetOrAdd(name.Value, static _ => FreePorts.Next().ToString(CultureInfo.InvariantCulture)));

    private string WithNames(string line, string folder)
    {
        var text = new StringBuilder(line).Replace(folder, "<folder>").Replace(Refused, "Connection refused");
        foreach (var (name, port) in _ports) text.Replace(port, name);
        var named = ImageTag().Replace(text.ToString(), "$1<version>");
        // The recordings' folder needed no quotes in a command, but one with blanks or backslashes does.
        return folder.AsSpan().ContainsAny(' ', '\\') ? QuotedPath().Replace(named, "$1") : named;
    }

    /// <summary>A word, or several between single quotes.</summary>
    [GeneratedRegex("'[^']*'|[^ ]+")]
    private static partial Regex Word();

    [GeneratedRegex(@"(?<=""id"": "")\w+")]
    private static partial Regex MessageId();

    [GeneratedRegex("\"(<folder>[^\"]*)\"")]
    private static partial Regex QuotedPath();

    [GeneratedRegex("<[a-z-]*port>")]
    private static partial Regex PortName();

    [GeneratedRegex(@"(/rocketmq[a-z-]*:)\d+(\.\d+)+")]
    private static partial Regex ImageTag();
}
