using System.Text;
using RocketAspire.Protocol.Config;
using RocketAspire.Remoting;
using RocketAspire.Remoting.Files;

namespace RocketAspire.NameServer;

/// <summary>The settings in force. Readers take the whole record; a change is written to disk before it counts.</summary>
internal sealed class SettingsTable(NameServerOptions options)
{
    private readonly SemaphoreSlim _gate = new(1, 1);
    private NameServerSettings _current = options.Settings;

    public NameServerSettings Current => Volatile.Read(ref _current);

    /// <summary>The settings in force as properties lines; those that only Apache's name servers look at with its defaults.</summary>
    public string Describe()
    {
        var all = NameServerConf.Defaults();
        all[NameServerConf.ConfigStorePath.Name] = options.ConfigStorePath ?? "";
        all[NameServerConf.KvConfigPath.Name] = options.KvConfigPath ?? "";
        all[NameServerConf.ListenPort.Name] = NameServerConf.ListenPort.Format(options.Listen[0].Port);
        foreach (var (name, value) in Current.Pairs) all[name] = value;
        if (options.PublishedRevision is { } revision) all["publishedRevision"] = revision;
        if (options.Controller is { } controller)
        {
            // As with Apache's, so that administrators find the controllers.
            all[NameServerConf.EnableControllerInNamesrv.Name] = NameServerConf.EnableControllerInNamesrv.Format(true);
            foreach (var (name, value) in controller.Pairs) all[name] = value;
        }

        return PropertiesFile.Write(all);
    }

    /// <summary>All or nothing; null when done, else why not.</summary>
    public async Task<string?> ChangeAsync(IReadOnlyList<KeyValuePair<string, string>> changes, CancellationToken cancellationToken)
    {
        using var turn = await SemaphoreTurn.TakeAsync(_gate, cancellationToken).ConfigureAwait(false);
        var settings = Current;
        foreach (var (key, value) in changes)
        {
            if (!settings.TryWith(key, value, out var changed, out var problem)) return problem;
            settings = changed;
        }

        if (options.ConfigStorePath is { } path)
            await Task.Run(() => Save(path, settings, changes), CancellationToken.None).ConfigureAwait(false);
        Volatile.Write(ref _current, settings);
        return null;
    }

    /// <summary>In a file written by hand, only the lines of these settings change.</summary>
    private static void Save(string path, NameServerSettings settings, IReadOnlyList<KeyValuePair<string, string>> changes)
    {
        var isThere = File.Exists(path) && new FileInfo(path).Length is > 0 and <= SettingsFile.MaxBytes;
        var content = isThere
            ? SettingsEditor.Change(File.ReadAllBytes(path), changes, SettingsCatalogue.NameServer)
            : Encoding.UTF8.GetBytes(settings.ToString());
        new KeptFile(path).Write(content);
    }
}
