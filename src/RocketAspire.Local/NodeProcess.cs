using System.Collections.Concurrent;
using System.Diagnostics;
using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Platform;

namespace RocketAspire.Local;

internal enum NodeProcessState
{
    Stopped,
    Running,
    Paused,
}

/// <summary>A name server or broker as a child process, whose output goes to <see cref="LogFile"/>.</summary>
internal sealed class NodeProcess : ILocalNode
{
    private readonly ProcessOptions _options;
    private readonly List<string> _arguments;
    private readonly Lock _gate = new();
    private readonly Lock _logging = new();
    private Run? _run;

    internal NodeProcess(NameServerNode node, string folder, ProcessOptions options)
    {
        (Name, Address, Folder, _options) = (node.Name, node.Address, Path.Combine(folder, node.Name), options);
        _arguments = ["namesrv", "-c", DataFolder.ConfigFile(folder, node)];
    }

    internal NodeProcess(BrokerNode node, string folder, ProcessOptions options)
    {
        (Name, Address, Folder, _options, Broker) = (node.Name, node.Address, Path.Combine(folder, node.Name), options, node);
        _arguments = ["broker", "-c", DataFolder.ConfigFile(folder, node)];
        if (node.LeaderAddress is { } leader) _arguments.AddRange(["--leader-address", leader]);
        if (options.FaultControl) _arguments.Add("--fault-control=" + FaultSocket);
    }

    public string Name { get; }

    /// <summary><c>ip:port</c>.</summary>
    public string Address { get; }

    /// <summary>Null for a name server.</summary>
    public BrokerNode? Broker { get; }

    /// <summary>It contains the node's settings, its log and its store.</summary>
    public string Folder { get; }

    public string LogFile => Path.Combine(Folder, "server.log");

    /// <summary>It lies outside of the store, which a test may remove.</summary>
    public string FaultSocket => Path.Combine(Folder, "fault.sock");

    public NodeProcessState State => _run?.State ?? NodeProcessState.Stopped;

    /// <summary>The id of the process that started last.</summary>
    public int ProcessId => _run?.Id ?? throw new InvalidOperationException($"{Name} has not started yet");

    /// <summary>Whether the node has written a line since its last start. Before that, it doesn't handle signals.</summary>
    public bool HasOutput => _run?.HasOutput is true;

    internal ConcurrentQueue<string> Failures { get; } = new();

    /// <summary>Starts the process without waiting for it. Does nothing while it runs.</summary>
    public void Start()
    {
        lock (_gate)
        {
            if (State != NodeProcessState.Stopped) return;
            var run = _run = new Run(Process.Start(StartInfo())!);
            run.Process.StandardInput.Close();
            // A read from a pipe blocks its thread on Windows, so the pool's threads don't do it.
            var errors = OnOwnThread(() => CopyToLog(run, run.Process.StandardError));
            run.Ended = OnOwnThread(() => Watch(run, errors));
        }
    }

    /// <summary>Kills the process, and returns when it is gone.</summary>
    public void Kill() => Stop(TimeSpan.Zero);

    /// <summary>Sends SIGTERM, and kills the process after the timeout. On Windows it kills the process at once.</summary>
    /// <returns>The exit code, 0 when the node was not running, or null when it was killed.</returns>
    public int? Stop(TimeSpan timeout)
    {
        var asks = timeout != TimeSpan.Zero && SystemProcesses.Current.HasShell;
        Run run;
        lock (_gate)
        {
            if (State == NodeProcessState.Stopped) return 0;
            run = _run!;
            run.IsEndWanted = true;
            if (asks)
            {
                // A paused process handles SIGTERM only after it resumes.
                Resume();
                SystemProcesses.Current.Terminate(run.Id);
            }
        }

        if (asks && run.Ended.Wait(timeout)) return run.ExitCode;
        lock (_gate)
        {
            if (run.State != NodeProcessState.Stopped) run.Process.Kill();
        }

        run.Ended.Wait();
        return null;
    }

    /// <summary>Freezes all threads of the process; its connections stay open.</summary>
    public void Pause() => Change(NodeProcessState.Running, NodeProcessState.Paused, SystemProcesses.Current.Pause);

    public void Resume() => Change(NodeProcessState.Paused, NodeProcessState.Running, SystemProcesses.Current.Resume);

    /// <summary>The last lines of its log, for a failure's message.</summary>
    public string LastLines(int lines)
    {
        lock (_logging)
            return File.Exists(LogFile) ? string.Join(Environment.NewLine, File.ReadLines(LogFile).TakeLast(lines)) : "(its log is empty)";
    }

    Task ILocalNode.StartAsync(CancellationToken cancellationToken)
    {
        Start();
        return Task.CompletedTask;
    }

    public ValueTask DisposeAsync()
    {
        Kill();
        return ValueTask.CompletedTask;
    }

    private static Task OnOwnThread(Action work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private ProcessStartInfo StartInfo()
    {
        var start = _options.Command?.Invoke(_arguments) ?? (_options.Server.EndsWith(".dll", StringComparison.OrdinalIgnoreCase)
            ? new ProcessStartInfo("dotnet", [_options.Server, .. _arguments])
            : new ProcessStartInfo(_options.Server, _arguments));
        start.RedirectStandardInput = start.RedirectStandardOutput = start.RedirectStandardError = true;
        start.Environment.Remove("NAMESRV_ADDR");
        start.Environment.Remove("OTEL_EXPORTER_OTLP_ENDPOINT");
        // Otherwise each killed node leaves a socket and two pipes in the temporary folder.
        start.Environment["DOTNET_EnableDiagnostics"] = "0";
        return start;
    }

    private void Change(NodeProcessState from, NodeProcessState to, Action<int> signal)
    {
        lock (_gate)
        {
            if (State != from) return;
            try
            {
                signal(_run!.Id);
                _run.State = to;
            }
            catch (InvalidOperationException)
            {
                // The process has just ended, which Watch reports.
            }
        }
    }

    private void CopyToLog(Run run, StreamReader output)
    {
        while (output.ReadLine() is { } line)
        {
            try
            {
                lock (_logging) File.AppendAllText(LogFile, line + "\n");
            }
            catch (IOException)
            {
                // The line is lost, but the reading goes on, because a full pipe would stop the node.
            }

            run.HasOutput = true;
        }

        output.Dispose();
    }

    private void Watch(Run run, Task errors)
    {
        CopyToLog(run, run.Process.StandardOutput);
        errors.Wait();
        run.Process.WaitForExit();
        lock (_gate)
        {
            run.ExitCode = run.Process.ExitCode;
            run.Process.Dispose();
            if (!run.IsEndWanted) Report($"{Name} ended by itself with exit code {run.ExitCode}: {LastLines(1)}");
            run.State = NodeProcessState.Stopped;
        }
    }

    private void Report(string failure)
    {
        Failures.Enqueue(failure);
        _options.ReportFailure?.Invoke(failure);
    }

    private sealed class Run(Process process)
    {
        public volatile NodeProcessState State = NodeProcessState.Running;
        public volatile bool HasOutput;
        public bool IsEndWanted;
        public int ExitCode;
        public Task Ended = Task.CompletedTask;

        public Process Process => process;

        public int Id { get; } = process.Id;
    }
}
