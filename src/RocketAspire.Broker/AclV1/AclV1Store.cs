using System.Text;
using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Settings;
using YamlDotNet.RepresentationModel;

namespace RocketAspire.Broker.AclV1;

/// <summary>The rule files and their content. A changed file is reloaded; a file that can't be read keeps its previous rules.</summary>
internal sealed class AclV1Store : IAsyncDisposable
{
    /// <summary>The brokers of a test server share one file of accounts, and get each change at the same moment.</summary>
    private static readonly Lock Saving = new();

    private readonly AclOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Lock _gate = new();
    private readonly ITimer _watch;

    // Guarded by _gate: what each file looked like when it was read.
    private readonly Dictionary<string, Stamp> _seen = new(StringComparer.Ordinal);

    // A file that was locked or forbidden becomes readable without a new stamp.
    private readonly HashSet<string> _unread = new(StringComparer.Ordinal);
    private AclV1Rules _rules = new([]);

    private AclV1Store(AclOptions options, TimeProvider time, ILogger logger)
    {
        _options = options;
        _time = time;
        _logger = logger;
        _watch = time.CreateTimer(static self => ((AclV1Store)self!).Look(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    public AclV1Rules Rules => Volatile.Read(ref _rules);

    public string DefaultFile => _options.DefaultFile;

    /// <exception cref="InvalidDataException">A file can't be read; one line that names it.</exception>
    public static AclV1Store Open(AclOptions options, TimeProvider time, ILogger logger, bool guardsClients = true)
    {
        var store = new AclV1Store(options, time, logger);
        var files = new List<AclV1File>();
        // A default file that is missing may have a copy.
        foreach (var path in store.Paths().Union([options.DefaultFile]))
        {
            try
            {
                if (File.Exists(path) && AclV1Copy.Restore(path)) AclV1Log.Restored(logger, path, AclV1Copy.PathFor(path));
                if (AclV1Copy.WhyIncomplete(path) is { } incomplete) throw new AclV1Exception(incomplete);
                if (!File.Exists(path)) continue;
                store._seen[path] = Stamp.Of(path);
                var file = AclV1File.Read(path) ?? AclV1File.Empty(path);
                if (file.ChangedLine > 0) AclV1Log.ReadOtherwise(logger, path, file.ChangedLine);
                AclV1Copy.Follow(path);
                files.Add(file);
            }
            catch (Exception e) when (e is AclV1Exception or IOException or UnauthorizedAccessException)
            {
                throw new InvalidDataException($"{path}: {e.Message.ReplaceLineEndings(" ")}");
            }
        }

        store.Use(files);
        if (files.Count == 0 && guardsClients) AclV1Log.NoFile(logger, options.DefaultFile);
        store._watch.Change(options.WatchInterval, options.WatchInterval);
        return store;
    }

    public ValueTask DisposeAsync() => _watch.DisposeAsync();

    /// <summary>Changes the file that has the account, or adds it to the default file.</summary>
    /// <exception cref="AclV1Exception">It can't be; in Apache's words.</exception>
    public void Update(AclV1AccountConfig account)
    {
        // Apache's text also has the secret, which would reach the caller's logs.
        if (!AclV1Account.KeysAreLongEnough(account))
            throw new AclV1Exception($"The accessKey={account.AccessKey} and secretKey cannot be null and length should longer than 6");
        if ((AclV1Permissions.Problem(account.TopicPerms) ?? AclV1Permissions.Problem(account.GroupPerms)) is { } problem)
            throw new AclV1Exception(problem);
        _ = AddressRule.Parse(account.WhiteRemoteAddress);
        lock (_gate) Change(_rules.PathOf(account.AccessKey!) ?? _options.DefaultFile, root => AclV1Yaml.PutAccount(root, account));
    }

    /// <exception cref="AclV1Exception">The file can't be changed.</exception>
    public bool Delete(string accessKey)
    {
        lock (_gate)
        {
            if (_rules.PathOf(accessKey) is not { } path) return false;
            Change(path, root => AclV1Yaml.RemoveAccount(root, accessKey));
            return true;
        }
    }

    /// <summary>False when the file isn't one of rules in our own folders.</summary>
    /// <exception cref="AclV1Exception">An address is wrong, or the file can't be changed.</exception>
    public bool UpdateWhiteAddresses(IReadOnlyList<string> addresses, string? path)
    {
        foreach (var address in addresses) _ = AddressRule.Parse(address);
        lock (_gate)
        {
            path = string.IsNullOrEmpty(path) ? _options.DefaultFile : Path.GetFullPath(path);
            // Apache's broker writes to any .yml below its home.
            if (path != _options.DefaultFile && !Paths().Contains(path)) return false;
            Change(path, root => AclV1Yaml.PutWhiteAddresses(root, addresses));
            return true;
        }
    }

    /// <summary>Under the gate.</summary>
    private void Change(string path, Action<YamlMappingNode> change)
    {
        // On Windows, this read fails while an editor writes the file. Saving a part of it would delete accounts.
        var root = AclV1File.ReadTree(path, File.ReadAllBytes, out _) ?? new YamlMappingNode();
        change(root);
        AclV1Yaml.PutVersion(root, AclV1Yaml.ReadVersion(root).Next(_time.GetUtcNow().ToUnixTimeMilliseconds()));
        // Checked before it is written: the next start would refuse a wrong file.
        var file = AclV1File.From(path, root);
        lock (Saving) Save(path, Encoding.UTF8.GetBytes(AclV1Yaml.Write(root)));
        _seen[path] = Stamp.Of(path);
        List<AclV1File> files = [.. _rules.Files.Select(old => old.Path == path ? file : old)];
        if (!files.Contains(file)) files.Add(file);
        Use(files);
    }

    private static void Save(string path, byte[] content)
    {
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            AclV1Copy.Write(path, content, modeOf: path);
            // As new as the file: an older copy could let a removed account in again.
            AclV1Copy.Write(AclV1Copy.PathFor(path), content, modeOf: path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new AclV1Exception(e.Message);
        }
    }

    private void Look()
    {
        try
        {
            lock (_gate) LookForChanges();
        }
        catch (Exception e)
        {
            AclV1Log.LookFailed(_logger, e.Message.ReplaceLineEndings(" "));
        }
    }

    private void LookForChanges()
    {
        var paths = Paths();
        var changed = false;
        var files = new List<AclV1File>();
        foreach (var path in paths)
        {
            var old = _rules.Files.FirstOrDefault(file => file.Path == path);
            var stamp = Stamp.Of(path);
            if (!_unread.Remove(path) && old is not null && _seen.GetValueOrDefault(path) == stamp)
            {
                files.Add(old);
                continue;
            }

            // A broken file is logged once, not at each check.
            var isNews = _seen.GetValueOrDefault(path) != stamp;
            _seen[path] = stamp;
            var read = Read(path, old, isNews);
            changed |= read != old;
            if (read is not null) files.Add(read);
        }

        if (_rules.Files.Any(file => !paths.Contains(file.Path))) changed = true;
        if (!changed) return;
        foreach (var gone in _seen.Keys.Except(paths).ToArray()) _seen.Remove(gone);
        Use(files);
    }

    private AclV1File? Read(string path, AclV1File? old, bool isNews)
    {
        try
        {
            var read = AclV1File.Read(path);
            if (read is null && old is { Accounts.Count: 0, White.Count: 0 } or null) return read ?? old ?? AclV1File.Empty(path);
            // An editor may be about to write the empty file.
            if (read is null) throw new AclV1Exception("it is empty");
            AclV1Log.Loaded(_logger, path, read.Accounts.Count);
            if (read.ChangedLine > 0) AclV1Log.ReadOtherwise(_logger, path, read.ChangedLine);
            AclV1Copy.Follow(path);
            return read;
        }
        catch (AclV1Exception e)
        {
            if (e.IsReadFailure) _unread.Add(path);
            if (isNews) AclV1Log.Broken(_logger, path, e.Message.ReplaceLineEndings(" "));
            return old;
        }
    }

    private void Use(IReadOnlyList<AclV1File> files)
    {
        var rules = new AclV1Rules(files);
        foreach (var repeated in rules.Repeated) AclV1Log.Repeated(_logger, repeated);
        Volatile.Write(ref _rules, rules);
    }

    /// <summary>All files of rules that are there, the default one last.</summary>
    private List<string> Paths()
    {
        var paths = new List<string>();
        if (Directory.Exists(_options.Folder))
        {
            foreach (var path in Directory.EnumerateFiles(_options.Folder, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal))
            {
                if (Path.GetExtension(path) is ".yml" or ".yaml" && Path.GetFileName(path) != Protocol.Config.ToolsFile.Name)
                    paths.Add(path);
            }
        }

        if (File.Exists(_options.DefaultFile) && !paths.Contains(_options.DefaultFile)) paths.Add(_options.DefaultFile);
        return paths;
    }

    private readonly record struct Stamp(long Ticks, long Length)
    {
        public static Stamp Of(string path)
        {
            var info = new FileInfo(path);
            return info.Exists ? new Stamp(info.LastWriteTimeUtc.Ticks, info.Length) : default;
        }
    }
}
