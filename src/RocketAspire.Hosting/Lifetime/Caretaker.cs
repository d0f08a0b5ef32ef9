using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;
using RocketAspire.Hosting.Workarounds;
using RocketAspire.Platform;
using RocketAspire.Production.Publishing.Hosts;

namespace RocketAspire.Hosting.Lifetime;

/// <summary>
/// Removes the folders, networks and volumes that an AppHost created, however the AppHost ends. After an orderly stop this class does it.
/// After a kill a shell process does it, when its input pipe closes. Aspire's control plane stops the nodes, but doesn't know these
/// leftovers.
/// </summary>
/// <remarks>
/// The shell ends no process: Aspire's monitors end the nodes of a killed control plane. The control plane starts a program before its
/// monitor, so a kill between the two leaves that program running. Windows has no such shell, and there a killed control plane goes
/// unnoticed.
/// </remarks>
internal sealed class Caretaker : LifecycleService, IDisposable
{
    private const string Script = "RocketAspire.Hosting.Lifetime.caretaker.sh";

    private static readonly TimeSpan RemovalLimit = TimeSpan.FromSeconds(10);

    /// <summary>Longer than the nodes have for an orderly end.</summary>
    private static readonly TimeSpan NodesLimit = OrderlyEnd.Limit + TimeSpan.FromSeconds(5);

    private static readonly TimeSpan BetweenTries = TimeSpan.FromMilliseconds(50);

    private readonly Lock _gate = new();
    private readonly List<string> _folders = [];
    private readonly List<Func<Task>> _cleanups = [];
    private readonly List<string> _early = [];
    private readonly Dictionary<string, StartedProcess> _processes = new(StringComparer.Ordinal);
    private readonly Dictionary<string, ScratchFolder> _created = new(StringComparer.Ordinal);

    // The control plane may have started a process for these resources that it hasn't reported yet.
    private readonly ConcurrentDictionary<string, bool> _starting = new(StringComparer.Ordinal);
    private Process? _shell;
    private bool _isStarted;
    private bool _endsEarly;
    private int _isDisposed;

    private Caretaker()
    {
    }

    /// <summary>
    /// Returns this AppHost's caretaker. It starts with the application, so a model that never starts leaves nothing behind.
    /// </summary>
    public static Caretaker Of(IDistributedApplicationBuilder app)
    {
        var holder = app.Services.FirstOrDefault(static s => s.ServiceType == typeof(Holder));
        if (holder?.ImplementationInstance is Holder known) return known.Caretaker;
        var caretaker = new Caretaker();
        app.Services.AddSingleton(new Holder(caretaker));
        app.Services.AddSingleton(_ => caretaker);
        app.Services.AddSingleton<IHostedService>(static services => services.GetRequiredService<Caretaker>());
        return caretaker;
    }

    /// <summary>Whether all processes that the control plane shows as running have ended.</summary>
    public bool AllEndedUnreported
    {
        get
        {
            lock (_gate) return _processes.Count > 0 && !AnyRuns(_processes.Values);
        }
    }

    /// <summary>Names a temporary folder. It is made when the application starts and removed when it ends.</summary>
    public string AddFolder(string prefix)
    {
        var path = ScratchFolder.NewPath(prefix);
        lock (_gate) _folders.Add(path);
        if (_isStarted) Open(path);
        return path;
    }

    public void RemoveFolder(string path)
    {
        lock (_gate) _folders.Remove(path);
    }

    /// <summary>Runs when the nodes have ended, in an AppHost that ends gracefully.</summary>
    /// <param name="cleanup">It must not throw.</param>
    public void AddCleanup(Func<Task> cleanup)
    {
        lock (_gate) _cleanups.Add(cleanup);
    }

    /// <summary>Runs a program when the nodes have ended, after an AppHost that was killed.</summary>
    public void AddCommand(params IEnumerable<string> words) => Tell("command " + string.Join(' ', words.Select(Shell.Quote)));

    /// <summary>The control plane is stopping the nodes. <c>Run</c> doesn't dispose of an application, so this cleans up.</summary>
    public override async Task StoppedAsync(CancellationToken cancellationToken)
    {
        Func<Task>[] cleanups;
        lock (_gate)
        {
            cleanups = [.. _cleanups];
            _cleanups.Clear();
        }

        await EndedAsync(cancellationToken).ConfigureAwait(false);
        foreach (var cleanup in cleanups) await cleanup().ConfigureAwait(false);
        Dispose();
    }

    public void Dispose()
    {
        AppDomain.CurrentDomain.ProcessExit -= EndWithProcess;
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0) return;
        // An application can be disposed of without a stop. Its running nodes would then create their folders again.
        bool hasNodes;
        lock (_gate) hasNodes = AnyRuns(_processes.Values);
        var areGone = !hasNodes && _folders.TrueForAll(TryRemove);
        if (_shell is null) return;
        try
        {
            // Without "done" the shell waits for nodes that still write, and removes the rest. Cleanups remain when the application
            // never ran.
            var mayHaveNodes = _endsEarly || !_starting.IsEmpty;
            var isDone = areGone && _cleanups.Count == 0 && !mayHaveNodes;
            if (isDone) _shell.StandardInput.WriteLine("done");
            _shell.StandardInput.Dispose();
        }
        catch (IOException)
        {
            // The shell was killed, so the leftovers stay.
        }

        _shell.Dispose();
    }

    /// <summary>An application that is interrupted during its start skips the host's last phase: its process ends at once.</summary>
    private void EndWithProcess(object? sender, EventArgs e)
    {
        if (Volatile.Read(ref _isDisposed) != 0) return;
        _endsEarly = true;
        lock (_gate)
            foreach (var process in _processes.Values.Where(static p => p.IsRunning)) SystemProcesses.Current.Terminate(process.Id);
        Task.Run(() => StoppedAsync(CancellationToken.None)).GetAwaiter().GetResult();
    }

    /// <summary>Waits for processes that the control plane has told to end: the next AppHost needs their ports and folders.</summary>
    private async Task EndedAsync(CancellationToken cancellationToken)
    {
        StartedProcess[] processes;
        lock (_gate) processes = [.. _processes.Values];
        var since = Stopwatch.GetTimestamp();
        while (AnyRuns(processes) && Stopwatch.GetElapsedTime(since) < NodesLimit && !cancellationToken.IsCancellationRequested)
            await Task.Delay(BetweenTries, CancellationToken.None).ConfigureAwait(false);
    }

    private static bool AnyRuns(IEnumerable<StartedProcess> processes) => processes.Any(static p => p.IsRunning);

    private bool TryRemove(string folder)
    {
        for (var since = Stopwatch.GetTimestamp(); ;)
        {
            try
            {
                if (_created.TryGetValue(folder, out var created)) created.Dispose();
                else SystemFiles.Current.DeleteFolder(folder);
                return true;
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // A node that is about to end still writes there.
                if (Stopwatch.GetElapsedTime(since) > RemovalLimit) return false;
                Thread.Sleep(BetweenTries);
            }
        }
    }

    public void Start(IServiceProvider services)
    {
        // Without a shell, the next start removes the folders that a killed AppHost leaves.
        if (SystemProcesses.Current.HasShell)
        {
            AppDomain.CurrentDomain.ProcessExit += EndWithProcess;
            var text = HostScripts.Read(Script, typeof(Caretaker).Assembly);
            var start = new ProcessStartInfo("sh", ["-c", text]) { RedirectStandardInput = true, WorkingDirectory = "/" };
            _shell = Process.Start(start);
        }

        _isStarted = true;
        var notifications = services.GetRequiredService<ResourceNotificationService>();
        HostTask.Start(services, "the caretaker", stopping => FollowAsync(notifications, stopping));
        foreach (var folder in _folders.ToArray()) Open(folder);
        foreach (var line in _early) Tell(line);
    }

    private void Open(string folder)
    {
        Tell("folder " + folder);
        lock (_gate) _created[folder] = ScratchFolder.CreateAt(folder);
    }

    /// <summary>Tells the shell which processes belong to the clusters, so that it waits for those and for no other.</summary>
    private async Task FollowAsync(ResourceNotificationService notifications, CancellationToken stopping)
    {
        await foreach (var e in notifications.WatchAsync(stopping).ConfigureAwait(false))
        {
            if (!IsOfCluster(e.Resource)) continue;
            Note(e.ResourceId, e.Snapshot.HasEnded ? null : NodeProcessId.Of(e.Snapshot));
            if (e.Snapshot.State?.Text == KnownResourceStates.Starting) _starting[e.ResourceId] = true;
            else _starting.TryRemove(e.ResourceId, out _);
        }
    }

    private void Note(string resource, int? processId)
    {
        lock (_gate)
        {
            var isKnown = _processes.TryGetValue(resource, out var before);
            if (isKnown && before.Id == processId) return;
            if (isKnown)
            {
                _processes.Remove(resource);
                Tell(string.Create(CultureInfo.InvariantCulture, $"ended {before.Id}"));
            }

            if (processId is not { } now) return;
            _processes.Add(resource, StartedProcess.Of(now));
            Tell(string.Create(CultureInfo.InvariantCulture, $"process {now}"));
        }
    }

    public static bool IsOfCluster(IResource resource) =>
        resource.Annotations.OfType<ResourceRelationshipAnnotation>()
            .Any(static r => r is { Type: "Parent", Resource: RocketMQClusterResource });

    private void Tell(string line)
    {
        lock (_gate)
        {
            if (_shell is null)
            {
                if (!_isStarted) _early.Add(line);
                return;
            }

            try
            {
                _shell.StandardInput.WriteLine(line);
                _shell.StandardInput.Flush();
            }
            catch (Exception e) when (e is IOException or ObjectDisposedException)
            {
                // The shell was killed or has done its work.
            }
        }
    }

    private sealed record Holder(Caretaker Caretaker);
}
