using System.Collections.Concurrent;
using RocketAspire.Containers.Long.Tests.Publishing.Life;
using RocketAspire.TestSupport;

namespace RocketAspire.Containers.Long.Tests.Publishing.Recovery;

/// <summary>Runs <c>LedgerClient.java</c>, and compares what brokers have acknowledged with what each group has received.</summary>
internal sealed class JavaLedger : IAsyncDisposable
{
    public const string Account = "by-hand";
    public const string Secret = "secret-of-the-test";
    public const string Stopped = "Audit";
    public const string Popping = "Popping";

    public static readonly string[] Groups = ["Billing", Stopped, Popping];

    private const string Source = "tests/RocketAspire.Containers.Long.Tests/Publishing/Recovery/LedgerClient.java";

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(6);

    private readonly ConcurrentDictionary<string, string> _acknowledged = [];
    private readonly ConcurrentDictionary<(string Group, string Key), int> _received = [];
    private readonly ConcurrentDictionary<string, bool> _done = [];
    private readonly ProgressLog _log;
    private readonly RunningProgram _java;
    private volatile bool _hasPopped;
    private volatile string _lastFailure = "none";

    public JavaLedger(string distribution, string nameServers, ProgressLog log)
    {
        _log = log;
        string[] arguments =
        [
            "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", $"-Duser.home={log.Folder}", "-cp", distribution + "/lib/*",
            Path.Combine(Checkout.Root, Source), nameServers, Account, Secret,
        ];
        _java = new(new("java", arguments) { WorkingDirectory = "/" }, Read);
    }

    public async Task TellAsync(string command)
    {
        await _java.Input.WriteLineAsync(command);
        await Eventually.TrueAsync($"the Java client's {command}", () => _done.TryRemove(command, out _), Limit);
    }

    /// <summary>Waits until each of the broker groups has acknowledged further messages.</summary>
    public Task MoreAsync(IEnumerable<string> brokers, int count)
    {
        var wanted = brokers.ToDictionary(static broker => broker, broker => CountAt(broker) + count);
        return Eventually.TrueAsync("more acknowledged messages", () => wanted.All(one => CountAt(one.Key) >= one.Value), Limit);
    }

    public Dictionary<string, int> ReceivedBy(string group) =>
        _received.Where(one => one.Key.Group == group).ToDictionary(static one => one.Key.Key, static one => one.Value);

    public async Task AssertCompleteAsync()
    {
        await Eventually.TrueAsync("each acknowledged message in each group", () => Groups.All(group => !MissingIn(group).Any()), Limit);
        Assert.True(_hasPopped, "no group has popped");
    }

    public async ValueTask DisposeAsync()
    {
        using var java = _java;
        java.Kill();
        await java.ExitAsync(Eventually.Limit);
        _log.Write($"{_acknowledged.Count} acknowledged; last failure of a send: {_lastFailure}");
        foreach (var group in Groups)
        {
            var repeats = ReceivedBy(group).Values.Sum(static count => count - 1);
            var missing = MissingIn(group).Order().Select(key => $"{key}@{_acknowledged[key]}").ToList();
            _log.Write($"{group}: {repeats} repeated, {missing.Count} missing {string.Join(' ', missing.Take(100))}");
        }
    }

    private int CountAt(string broker) => _acknowledged.Count(one => one.Value == broker);

    private IEnumerable<string> MissingIn(string group) => _acknowledged.Keys.Where(key => !_received.ContainsKey((group, key)));

    private void Read(string line)
    {
        switch (line.Split(' '))
        {
            case ["sent", var key, "SEND_OK", var broker]:
                _acknowledged[key] = broker;
                if (_acknowledged.Count % 100 == 0) _log.Write(line);
                break;
            case ["sent" or "thrown", ..]:
                _lastFailure = line;
                break;
            case ["received", var key, var group, var isPopped]:
                _received.AddOrUpdate((group, key), 1, static (_, count) => count + 1);
                if (isPopped == "true") _hasPopped = true;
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
