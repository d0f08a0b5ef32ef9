using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using RocketAspire.Console.Cluster;
using RocketAspire.Console.Settings;

namespace RocketAspire.Console.Alerts;

/// <summary>Looks for problems after each poll, and notifies the targets of their beginning and end.</summary>
public sealed class AlertWatch : BackgroundService
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>How often the state file follows changes that cause no notification.</summary>
    private static readonly TimeSpan SaveInterval = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly ClusterList _clusters;
    private readonly SettingsStore _settings;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly string? _path;
    private readonly AlertState _state;
    private readonly AlertOutbox _outbox;
    private readonly Dictionary<string, ProblemTracker> _trackers = new(StringComparer.Ordinal);
    private readonly Func<AlertLinks> _links;
    private bool _hasMuted;
    private byte[] _saved = [];
    private DateTimeOffset _savedAt;

    public AlertWatch(
        ConsoleOptions options,
        ClusterList clusters,
        SettingsStore settings,
        AlertSender sender,
        IServer server,
        TimeProvider time,
        ILogger<AlertWatch> logger
    )
    {
        (_clusters, _settings, _time, _logger, _path) = (clusters, settings, time, logger, options.AlertStateFile);
        _state = AlertState.Read(_path, out var problem);
        if (problem is not null) Log.AlertStateDamaged(logger, _path!, problem);
        _outbox = new AlertOutbox(_state.Deliveries, sender, time);
        _hasMuted = _state.Mutes.Count > 0;
        // With port 0, only the running server knows its address.
        _links = () =>
            AlertLinks.Of(options.Public?.Url, server.Features.Get<IServerAddressesFeature>()?.Addresses.FirstOrDefault() ?? options.Url);
    }

    /// <summary>All open problems, the newest first.</summary>
    public IReadOnlyList<OpenProblem> Problems
    {
        get
        {
            lock (_lock) return [.. _trackers.Values.SelectMany(static one => one.Problems).OrderByDescending(static one => one.Since)];
        }
    }

    public IReadOnlyDictionary<string, Delivery> Deliveries => _outbox.Deliveries;

    public AlertLinks Links => _links();

    /// <summary>The mutes that have not ended.</summary>
    public IReadOnlyList<AlertMute> Mutes
    {
        get
        {
            lock (_lock) return [.. _state.Mutes];
        }
    }

    /// <summary>Adds a mute, in place of an earlier one for the same subjects.</summary>
    public void Mute(AlertMute mute)
    {
        lock (_lock)
        {
            _state.Mutes.RemoveAll(other => (other.Cluster, other.Subjects) == (mute.Cluster, mute.Subjects));
            _state.Mutes.Add(mute);
            _hasMuted = true;
        }

        Save(isUrgent: true);
    }

    public void Unmute(AlertMute mute)
    {
        lock (_lock) _state.Mutes.Remove(mute);
        Save(isUrgent: true);
    }

    public Task<string?> TestAsync(AlertTarget target, CancellationToken cancellationToken)
    {
        var alerts = _settings.Current.Alerts;
        Follow(alerts.Targets);
        return _outbox.TestAsync(target, AlertMessage.Test(alerts.Rules, _time.GetUtcNow(), Links), cancellationToken);
    }

    /// <summary>Removes a problem that will not end by itself, such as a broker that was taken away for good.</summary>
    public void Forget(OpenProblem open)
    {
        lock (_lock) _trackers.GetValueOrDefault(open.Cluster)?.Forget(open.Problem);
        var isAboutGroup = open.Problem.Kind == ProblemKind.LostNode && open.Problem.Subject == open.Problem.BrokerGroup;
        // The next poll remembers a group again that still has a node.
        if (isAboutGroup) _clusters.Find(open.Cluster)?.Gateway.Forget(open.Problem.Subject);
        Save(isUrgent: true);
    }

    public void ForgetGroup(string cluster, string group)
    {
        lock (_lock) _trackers.GetValueOrDefault(cluster)?.ForgetGroup(group);
        Save(isUrgent: true);
    }

    /// <summary>Evaluates the last polls and sends what is due. The service calls it every second, and tests call it directly.</summary>
    public async Task LookAsync(CancellationToken cancellationToken)
    {
        var alerts = _settings.Current.Alerts;
        Follow(alerts.Targets);
        var reports = new List<ProblemReport>();
        lock (_lock)
        {
            _state.Mutes.RemoveAll(mute => mute.Until <= _time.GetUtcNow());
            var now = _clusters.Snapshots;
            foreach (var removed in _trackers.Keys.Except(now.Select(static one => one.Name)).ToList())
            {
                _trackers.Remove(removed);
                _state.Clusters.Remove(removed);
            }

            foreach (var (name, snapshot) in now)
            {
                if (snapshot.At == default) continue;
                if (_state.Clusters.GetValueOrDefault(name)?.Follows(snapshot) is false)
                {
                    _trackers.Remove(name);
                    _state.Clusters.Remove(name);
                }

                if (!_trackers.TryGetValue(name, out var tracker))
                {
                    if (!_state.Clusters.TryGetValue(name, out var memory)) _state.Clusters[name] = memory = new ClusterMemory();
                    memory.Follows(snapshot);
                    _trackers[name] = tracker = new ProblemTracker(name, memory);
                }

                reports.AddRange(tracker.Update(snapshot, alerts.Rules, _state.Mutes));
            }

            if (reports.Count > 0) _outbox.Add(reports, alerts.Targets);
        }

        // Before the notifications leave: after a crash in between, a repeated one would be as many as there are problems.
        Save(reports.Count > 0);
        if (await _outbox.SendDueAsync(alerts, Links, cancellationToken).ConfigureAwait(false)) Save(isUrgent: true);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Interval, _time);
        try
        {
            while (await timer.WaitForNextTickAsync(stoppingToken).ConfigureAwait(false))
            {
                try
                {
                    await LookAsync(stoppingToken).ConfigureAwait(false);
                }
                catch (Exception e) when (e is not OperationCanceledException)
                {
                    // An unexpected answer of a cluster must not end the alerts.
                    Log.AlertCheckFailed(_logger, e);
                }
            }
        }
        catch (OperationCanceledException)
        {
            Save(isUrgent: true);
        }
    }

    private void Follow(IReadOnlyList<AlertTarget> targets)
    {
        lock (_lock)
        {
            var reported = from cluster in _state.Clusters
                           where _clusters.Find(cluster.Key) is not null
                           from open in cluster.Value.Problems
                           where open.IsReported
                           select new ProblemReport(open.Cluster, open.Problem, open.Since, null);
            _outbox.Follow(targets, reported);
        }
    }

    private void Save(bool isUrgent)
    {
        // Before the first poll there is no state, and without targets there is nothing that a restart could repeat.
        if (_path is null || (!_hasMuted && (_trackers.Count == 0 || _settings.Current.Alerts.Targets.Count == 0))) return;
        var now = _time.GetUtcNow();
        lock (_lock)
        {
            if (!isUrgent && now - _savedAt < SaveInterval) return;
            _savedAt = now;
            var bytes = (_state with { Deliveries = _outbox.Deliveries }).ToBytes();
            if (bytes.AsSpan().SequenceEqual(_saved)) return;
            try
            {
                PrivateFile.Write(_path, bytes);
                _saved = bytes;
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                Log.AlertStateNotKept(_logger, e.Message.ReplaceLineEndings(" "));
            }
        }
    }
}
