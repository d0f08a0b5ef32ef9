using System.Text;
using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Logs;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Store.Devices;

namespace RocketAspire.Broker.Reconfiguration;

/// <summary>The requests that read and change the broker's settings.</summary>
internal sealed class ConfigRequests(
    LiveOptions liveOptions, TopicConfigTable topics, IStorageDevice device, TimeProvider time, ILogger logger)
{
    private const int MostNotes = 20;

    // Each is checked against all others.
    private const int MostChanges = 1000;

    private readonly SemaphoreSlim _gate = new(1, 1);
    private readonly long _startedAt = time.GetUtcNow().ToUnixTimeMilliseconds();

    // AppHosts and consoles ask every few seconds, and the settings rarely change.
    private volatile Answer? _last;

    public RemotingCommand Get(RemotingCommand request)
    {
        var (options, answer) = (liveOptions.Current, _last);
        if (answer is null || !ReferenceEquals(answer.Options, options)) _last = answer = new(options, Encode(options));
        var response = request.CreateResponse(ResponseCode.Success, body: answer.Body);
        response.ExtFields.Add("version", Encoding.UTF8.GetString(new DataVersion(_startedAt, liveOptions.Changes).Encode()));
        if (liveOptions is { IsSlave: true, Current.IsSlave: false }) response.ExtFields.Add(SlaveRemarks.FollowsField, true);
        return response;
    }

    /// <summary>
    /// UPDATE_BROKER_CONFIG (25): changes settings while the broker runs and writes them into its file. What has to wait for the next start
    /// is told in the remark.
    /// </summary>
    /// <remarks>
    /// Unlike Apache's broker, it refuses wrong values and values with which the next start would fail. Unknown keys are ignored as there,
    /// but reported. Source:
    /// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/common/src/main/java/org/apache/rocketmq/common/Configuration.java
    /// </remarks>
    public async ValueTask<RemotingCommand?> UpdateAsync(
        RemotingConnection connection, RemotingCommand request, CancellationToken cancellationToken)
    {
        if (request.Body.IsEmpty) return request.CreateResponse(ResponseCode.Success);
        if (request.Body.Length > SettingsFile.MaxBytes) return TooLarge(request);
        var update = PropertiesFile.Parse(Encoding.UTF8.GetString(request.Body.Span));
        if (update.Lines.Count > MostChanges) return TooLarge(request);
        if (IsForbidden(update)) return request.CreateResponse(ResponseCode.NoPermission, "Can not update config in black list.");
        using var turn = await SemaphoreTurn.TakeAsync(_gate, cancellationToken).ConfigureAwait(false);
        return await ChangeAsync(connection, request, update, cancellationToken).ConfigureAwait(false);
    }

    private static byte[] Encode(BrokerOptions options)
    {
        var settings = BrokerSettings.Read(options.File, out _);
        var all = settings.InForce();
        // As Apache does, the broker reports the address with which it registers, also when its file names none.
        all[BrokerConf.BrokerIP1.Name] = options.BrokerIP1;
        // Any client may read the settings, so secrets are left out.
        all.Remove(TlsConf.ServerKeyPassword.Name);
        all.Remove(TlsConf.ClientKeyPassword.Name);
        all.Remove(AuthConf.InitAuthenticationUser.Name);
        all.Remove(AuthConf.InnerClientAuthenticationCredentials.Name);
        return Encoding.UTF8.GetBytes(PropertiesFile.Write(all));
    }

    private sealed record Answer(BrokerOptions Options, byte[] Body);

    private static RemotingCommand TooLarge(RemotingCommand request) => request.CreateResponse(
        ResponseCode.SystemError, $"a request changes at most {MostChanges} settings, in {SettingsFile.MaxBytes} bytes");

    private async Task<RemotingCommand> ChangeAsync(
        RemotingConnection connection,
        RemotingCommand request,
        PropertiesFile update,
        CancellationToken cancellationToken
    )
    {
        var known = new List<KeyValuePair<string, string>>();
        var notes = new List<string>();
        foreach (var line in update.Lines)
        {
            if (BrokerConf.Find(line.Key) is not { } key)
            {
                // Suggesting a similar key is slow, and one request can hold a million unknown keys.
                if (notes.Count < MostNotes) notes.Add($"{line.Key}: {UnknownKeys.Explain(line.Key, line.Value)}");
            }
            else if (key.Check(line.Value) is { } wrong)
            {
                return request.CreateResponse(ResponseCode.SystemError, $"{line.Key}: {wrong}");
            }
            else
            {
                known.Add(new(line.Key, line.Value));
            }
        }

        var before = liveOptions.Current;
        var merged = Merge(before.File, known);
        var settings = BrokerSettings.Read(merged, out _);

        if (WhyStoreWouldNotOpen(BrokerSettings.Read(before.File, out _), settings, before) is { } mismatch)
            return request.CreateResponse(ResponseCode.SystemError, mismatch);

        // Problems that the file had before are not the caller's fault.
        if (BrokerOptionsReader.Read(settings, null, before.FilePath, out var problem) is null
            && BrokerOptionsReader.Read(BrokerSettings.Read(before.File, out _), null, before.FilePath, out _) is not null)
        {
            return request.CreateResponse(ResponseCode.SystemError, problem);
        }

        foreach (var pair in known)
        {
            if (WhyNotNow(before, pair) is { } note) notes.Add(note);
        }

        var after = BrokerOptionsReader.Policies(settings, before);
        if (before.FilePath is { } path) await WriteAsync(path, merged, known, cancellationToken).ConfigureAwait(false);
        liveOptions.Replace(after);
        if (after.BrokerPermission != before.BrokerPermission) topics.Touch();
        Log.SettingsChanged(logger, connection.RemoteAddress, string.Join(',', update.Lines.Select(static line => line.Key)));
        foreach (var note in notes) Log.SettingNotInForce(logger, note);
        return request.CreateResponse(ResponseCode.Success, notes.Count == 0 ? null : string.Join("; ", notes));
    }

    /// <summary>A store opens only with the file sizes that it was written with.</summary>
    private static string? WhyStoreWouldNotOpen(BrokerSettings old, BrokerSettings wanted, BrokerOptions running)
    {
        var (log, queue) = (BrokerConf.MappedFileSizeCommitLog, BrokerConf.MappedFileSizeConsumeQueue);
        var changesLog = wanted.Get(log) != old.Get(log) && wanted.Get(log) != running.Store.CommitLogFileSizeBytes;
        var changesQueue = wanted.Get(queue) != old.Get(queue) && wanted.Get(queue) != running.Store.ConsumeQueueFileSizeBytes;
        return changesLog || changesQueue
            ? "mappedFileSizeCommitLog and mappedFileSizeConsumeQueue can't change for an existing store: set them before the first start"
            : null;
    }

    /// <summary>Changes the lines of these settings; what its author wrote beside them stays.</summary>
    private async Task WriteAsync(
        string path, PropertiesFile merged, List<KeyValuePair<string, string>> changes, CancellationToken cancellationToken)
    {
        var file = new StateFile(path, device);
        var content = await file.ReadAsync(cancellationToken).ConfigureAwait(false) is { } old
            ? SettingsEditor.Change(old, changes, SettingsCatalogue.Broker) : Encoding.UTF8.GetBytes(merged.Write());
        await file.WriteAsync(content, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Why the change needs a restart; null when the value is unchanged or already in force.</summary>
    private static string? WhyNotNow(BrokerOptions before, KeyValuePair<string, string> pair)
    {
        var key = BrokerConf.Find(pair.Key)!;
        if (pair.Value == (before.File.Get(pair.Key) ?? key.Default)) return null;
        var settings = BrokerSettings.Read(Merge(before.File, [pair]), out _);
        if (settings.ReleaseProblems().FirstOrDefault(found => found.Key == pair.Key) is { } ignored)
            return $"{pair.Key}: {ignored.Message}";
        if (settings.Unhonoured().Contains(key)) return $"{pair.Key}: has no effect here: {key.NotHonouredBecause}";
        var unchanged = BrokerOptionsReader.Policies(BrokerSettings.Read(before.File, out _), before);
        return BrokerOptionsReader.Policies(settings, before) with { File = unchanged.File } == unchanged
            ? $"{pair.Key}: takes effect at the next start"
            : null;
    }

    private bool IsForbidden(PropertiesFile update)
    {
        var listed = (liveOptions.Current.File.Get(BrokerConf.ConfigBlackList.Name) ?? "").Split(';', StringSplitOptions.TrimEntries);
        foreach (var line in update.Lines)
        {
            if (line.Key is "brokerConfigPath" or "rocketmqHome" or "configBlackList" or "behaveLike" || listed.Contains(line.Key))
                return true;
        }

        return false;
    }

    private static PropertiesFile Merge(PropertiesFile file, IReadOnlyList<KeyValuePair<string, string>> changes)
    {
        var pairs = new List<KeyValuePair<string, string>>();
        foreach (var line in file.Lines)
        {
            if (!changes.Any(change => change.Key == line.Key)) pairs.Add(new(line.Key, line.Value));
        }

        pairs.AddRange(changes);
        return PropertiesFile.From(pairs);
    }
}
