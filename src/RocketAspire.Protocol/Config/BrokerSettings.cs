namespace RocketAspire.Protocol.Config;

internal enum ConfSeverity
{
    /// <summary>The node starts and goes another way than the file's author meant.</summary>
    Warning,

    /// <summary>The node can't start with it.</summary>
    Error,
}

/// <param name="Line">From 1; 0 when it belongs to no line.</param>
/// <param name="Message">What is wrong and what to write instead, in one line, without the key.</param>
internal sealed record ConfProblem(int Line, ConfSeverity Severity, string Key, string Message)
{
    public override string ToString() => Line > 0 ? $"line {Line}: {Key}: {Message}" : $"{Key}: {Message}";
}

/// <summary>A node's settings as read from its file: typed values, with defaults where nothing is written.</summary>
internal sealed class BrokerSettings(PropertiesFile file)
{
    /// <summary>With more unknown keys than this, no similar keys are suggested: the file is of something else.</summary>
    private const int MostGuesses = 50;

    private const string ServerSideReset = "useServerSideResetOffset";

    private readonly ImitatedRelease? _release = BrokerConf.BehaveLike.Parse(file.Get(BrokerConf.BehaveLike.Name));

    public PropertiesFile File => file;

    /// <summary>
    /// Takes a file's pairs. A value of the wrong kind is an error (Apache's broker would keep its default without a word);
    /// a key that no node reads is a warning.
    /// </summary>
    public static BrokerSettings Read(PropertiesFile file, out IReadOnlyList<ConfProblem> problems)
    {
        List<ConfProblem>? found = null;
        var unknown = 0;
        foreach (var line in file.Lines)
        {
            if (BrokerConf.Find(line.Key) is not { } key)
            {
                var explained = UnknownKeys.Explain(line.Key, line.Value, guesses: unknown++ < MostGuesses);
                (found ??= []).Add(new ConfProblem(line.Line, ConfSeverity.Warning, line.Key, explained));
            }
            else if (key.Check(line.Value) is { } wrong)
            {
                (found ??= []).Add(new ConfProblem(line.Line, ConfSeverity.Error, line.Key, wrong));
            }
        }
        problems = (IReadOnlyList<ConfProblem>?)found ?? [];
        return new BrokerSettings(file);
    }

    /// <summary>The value in force. With <c>behaveLike</c>, the release decides which settings count and what their defaults are.</summary>
    public T Get<T>(BrokerConfKey<T> key) => key.Parse(Given(key) ?? _release?.DefaultOf(key));

    /// <summary>Whether the file itself holds the key (so that a default can depend on other settings).</summary>
    public bool IsSet(BrokerConfKey key) => Given(key) is not null;

    /// <summary>
    /// The lines that don't fit the release of <c>behaveLike</c>: a warning for a setting that the node then ignores, an error for one with
    /// which it can't start. Empty without <c>behaveLike</c>.
    /// </summary>
    public IEnumerable<ConfProblem> ReleaseProblems()
    {
        if (_release is not { } release) yield break;
        foreach (var line in file.Lines)
        {
            if (release.WhyRefused(line.Key, file.Get(line.Key)!) is { } why)
            {
                yield return new(line.Line, ConfSeverity.Error, line.Key, why);
            }
            else if (BrokerConf.Find(line.Key) is { } key && release.Ignores(key))
            {
                var ignored = $"has no effect with behaveLike={release.Name}: Apache RocketMQ {release.FullName} doesn't have this setting";
                yield return new(line.Line, ConfSeverity.Warning, line.Key, ignored);
            }
        }
    }

    /// <summary>
    /// <c>useServerSideResetOffset</c>: the broker itself applies a reset of offsets. Only a release that has the setting turns it on.
    /// </summary>
    public bool ResetsOffsetsInBroker =>
        _release is not null
        && _release.Has(BrokerConf.Find(ServerSideReset)!)
        && !"false".Equals(file.Get(ServerSideReset)?.Trim(), StringComparison.OrdinalIgnoreCase);

    /// <summary>The keys that the file sets and that the embedded node doesn't look at.</summary>
    public IEnumerable<BrokerConfKey> Unhonoured()
    {
        foreach (var line in file.Lines)
        {
            if (BrokerConf.Find(line.Key) is { IsHonoured: false } key && (_release is null || key.Name != ServerSideReset))
                yield return key;
        }
    }

    /// <summary>
    /// Every key that is set or that has a fixed default, with the value in force, sorted: the answer to "get broker config". Those that
    /// only
    /// 4.9's brokers look at are there too, since its tools (exportConfigs) fail without them. With <c>behaveLike</c>, the keys and
    /// defaults are those of the release.
    /// </summary>
    public SortedDictionary<string, string> InForce()
    {
        var all = _release is null ? OwnDefaults() : DefaultsOf(_release);
        foreach (var line in file.Lines) all[line.Key] = line.Value;
        if (Get(BrokerConf.HaListenPort) == 0)
            all[BrokerConf.HaListenPort.Name] = BrokerConf.HaListenPort.Format(Get(BrokerConf.ListenPort) + 1);
        return all;
    }

    private static SortedDictionary<string, string> OwnDefaults()
    {
        var all = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var key in BrokerConf.Undeclared)
            if (key.Versions.HasFlag(ConfVersions.V4) && (key.DefaultInV4 ?? key.Default) is { } value) all[key.Name] = value;
        foreach (var key in BrokerConf.Declared)
        {
            if (key.Default is not null) all[key.Name] = key.Default;
        }
        return all;
    }

    private static SortedDictionary<string, string> DefaultsOf(ImitatedRelease release)
    {
        var all = new SortedDictionary<string, string>(StringComparer.Ordinal);
        // Apache's broker shows the keys of ACL 2.0 only when its file sets them.
        foreach (var key in BrokerConf.Undeclared.Except(AuthConf.Declared).Concat(BrokerConf.Declared))
            if (release.Has(key) && release.DefaultOf(key) is { } value) all[key.Name] = value;
        return all;
    }

    private string? Given(BrokerConfKey key) => _release?.Ignores(key) == true ? null : file.Get(key.Name);
}
