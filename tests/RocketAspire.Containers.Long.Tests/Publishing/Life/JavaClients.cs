using System.Collections.Concurrent;
using System.Globalization;
using RocketAspire.TestSupport;

namespace RocketAspire.Containers.Long.Tests.Publishing.Life;

/// <summary>Apache's Java client with its defaults, in <c>LifeClient.java</c>.</summary>
internal sealed class JavaClients : IClients
{
    private const string Source = "tests/RocketAspire.Containers.Long.Tests/Publishing/Life/LifeClient.java";

    private readonly ConcurrentDictionary<string, bool> _done = [];
    private readonly Ledger _ledger;
    private readonly ProgressLog _log;
    private readonly RunningProgram _java;

    private JavaClients(string classPath, string nameServers, Ledger ledger, ProgressLog log)
    {
        (_ledger, _log) = (ledger, log);
        string[] arguments =
        [
            "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", $"-Duser.home={log.Folder}",
            "-cp", classPath, "LifeClient", nameServers, Catalogue.Orders,
        ];
        _java = new(new("java", arguments) { WorkingDirectory = "/" }, Read);
    }

    /// <param name="distribution">The unpacked release whose client runs.</param>
    public static async Task<IClients> CompileAsync(string distribution, string nameServers, Ledger ledger, ProgressLog log)
    {
        var classPath = $"{log.Folder}:{distribution}/lib/*";
        await PublishedShop.RunAsync(Checkout.Root, null, "javac", "-proc:none", "-cp", classPath, "-d", log.Folder, Source);
        return new JavaClients(classPath, nameServers, ledger, log);
    }

    public Task SendAsync() => TellAsync("send");

    public Task StartAsync(string group) => TellAsync("start " + group);

    public Task StopAsync(string group) => TellAsync("stop " + group);

    public async ValueTask DisposeAsync()
    {
        using var java = _java;
        java.Kill();
        // Its last lines still reach the ledger and the log.
        await java.ExitAsync(Eventually.Limit);
    }

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    private async Task TellAsync(string command)
    {
        await _java.Input.WriteLineAsync(command);
        await Eventually.TrueAsync($"the Java client's {command}", () => _done.TryRemove(command, out _), TimeSpan.FromMinutes(2));
    }

    private void Read(string line)
    {
        switch (line.Split(' '))
        {
            case ["sent", var number, "SEND_OK", var broker, var queue, var offset]:
                _ledger.Acknowledge(new(Number(number), broker, Number(queue), Number(offset)));
                break;
            case ["sent", var number, var status, var broker, ..]:
                _ledger.NoteStatus(Number(number), $"{status} at {broker}");
                break;
            case ["thrown", var number, .. var error]:
                _ledger.NoteThrown(Number(number), string.Join(' ', error));
                break;
            case ["received", var number, var group]:
                _ledger.Receive(group, Number(number));
                break;
            case ["done", .. var command]:
                _done[string.Join(' ', command)] = true;
                break;
            default:
                _log.Write("java: " + line);
                break;
        }
    }
}
