using System.Globalization;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Clusters.Readiness;
using RocketAspire.Clusters.Settings;
using RocketAspire.Hosting.Readiness;
using RocketAspire.Hosting.Settings;
using RocketAspire.Hosting.Standalone;
using RocketAspire.Platform;

namespace RocketAspire.Hosting.Engines;

/// <summary>
/// The web console beside a cluster: a process of the built console, started once the cluster is ready, which doesn't wait for it.
/// </summary>
/// <param name="portOffset">Added to its port; asked when it starts.</param>
internal sealed class WebConsole(IResourceBuilder<RocketMQClusterResource> cluster, Func<int> portOffset)
{
    private const string Suffix = "-console";
    private const string HistoryFolder = "console";
    private const string Loopback = RocketMQSettings.Loopback;
    private const int Port = 8082;
    private static readonly TimeSpan StartLimit = TimeSpan.FromSeconds(30);

    private ExecutableResource? _console;
    private int _isAwaited;
    private int? _otherPort;

    private int OwnPort => _otherPort ?? Port + portOffset();

    private string Url => string.Create(CultureInfo.InvariantCulture, $"http://{Loopback}:{OwnPort}");

    /// <summary>Adds the console to the model, or removes it. An AppHost that was built without the console has none.</summary>
    /// <param name="besideDashboard">Whether Apache's dashboard has the usual port.</param>
    public void Follow(bool isWanted, bool besideDashboard)
    {
        _otherPort = !besideDashboard ? null
            : _otherPort ?? (Port + 1 + portOffset() is var next && PortCheck.IsFree(next) ? next : ProxyRemotingPort.Free(Loopback));
        var app = cluster.ApplicationBuilder;
        if (!isWanted && _console is not null)
        {
            app.Resources.Remove(_console);
            _console = null;
        }
        else if (isWanted && _console is null && CarriedProgram.Find(app, CarriedProgram.Console) is { } assembly
            && (File.Exists(assembly) || OnDemandBuilds.Covers(app, assembly)))
        {
            _console = Add(app, assembly);
        }

        cluster.Resource.ConsoleUrl = _console is null ? null : Url;
    }

    private ExecutableResource Add(IDistributedApplicationBuilder app, string assembly)
    {
        var executable = Path.ChangeExtension(assembly, SystemProcesses.Current.ProgramExtension);
        var isOwn = File.Exists(executable) || OnDemandBuilds.Covers(app, assembly);
        var name = cluster.Resource.Name + Suffix;
        var console = app.AddResource(new ExecutableResource(name, isOwn ? executable : "dotnet", Path.GetDirectoryName(assembly)!));
        console.WithArgs(context =>
        {
            if (!isOwn) context.Args.Add(assembly);
            var topology = cluster.Resource.Topology;
            var nameServers = (object?)cluster.Resource.Existing?.NameServers ?? topology!.NameServerList;
            foreach (var arg in (object[])["--namesrv", nameServers, "--urls", Url, "--data", History(cluster.Resource)])
                context.Args.Add(arg);
            foreach (var arg in cluster.Resource.Existing?.ConsoleArguments ?? []) context.Args.Add(arg);
            if (topology is null) return;
            // The console uses the probes' account. It gets the file's path, so that the secret appears in no process list.
            if (ProbeAccount.Of(topology, cluster.Resource.DataPath) is { Credentials: not null, IsFile: true } account
                && cluster.Resource.ToolAccount is null)
            {
                context.Args.Add("--account=" + account.Path);
            }

            if (ProbeTls.Of(topology) is not null) context.Args.Add("--tls=true");
        });
        console.WithEnvironment(context => cluster.Resource.ToolAccount?.Tell(context.EnvironmentVariables));
        console.WithEnvironment(context => context.EnvironmentVariables["AppHost__Nodes"] = NodeList());
        console.WithUrls(context => context.Urls.Add(new ResourceUrlAnnotation { Url = Url }));
        console.WithIconName("WindowDatabase")
            .WithTypeLabel("RocketMQ console")
            .WithParentRelationship(cluster.Resource)
            .RefuseWhenTaken(cluster.Resource, () => Taken(OwnPort))
            .StartAfter(cluster.Resource);
        OnDemandBuilds.BuildBeforeStart(cluster, console.Resource, assembly, "the web console");
        app.Eventing.Subscribe<BeforeResourceStartedEvent>(console.Resource, (e, _) =>
        {
            HostTask.Start(e.Services, "the wait for the console", stopping => TellAsync(Url, stopping));
            return Task.CompletedTask;
        });
        return console.Resource;
    }

    /// <summary>Brokers don't know their resources' names, and name servers don't list a node that has already ended.</summary>
    private string NodeList()
    {
        var readiness = ClusterReadiness.Of(cluster.Resource);
        var nodes = cluster.Resource.Nodes.Select(node => $"{node.Name},{readiness.BrokerOf(node)?.BrokerName},{node.Address}");
        return string.Join(';', nodes);
    }

    /// <summary>Whether its port is free, with this offset.</summary>
    public static bool IsFree(RocketMQSettings settings, int portOffset) => !settings.Console || Taken(Port + portOffset) is null;

    private static string? Taken(int port) => PortCheck.OptionalPortTaken(Loopback, port, "console", "web console");

    /// <summary>A temporary cluster keeps no history.</summary>
    private static string History(RocketMQClusterResource cluster) =>
        cluster.IsDataTemporary ? "off" : Path.Combine(cluster.DataPath, HistoryFolder);

    /// <summary>Prints its address when it answers, also when that takes long.</summary>
    private async Task TellAsync(string url, CancellationToken stopping)
    {
        if (Interlocked.Exchange(ref _isAwaited, 1) != 0) return;
        // A system's proxy can't reach this machine's loopback address.
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { Timeout = Timeout.InfiniteTimeSpan };
        var answered = WaitAsync();
        if (await Task.WhenAny(answered, Task.Delay(StartLimit, stopping)).ConfigureAwait(false) is { IsCanceled: false } first
            && first != answered)
        {
            cluster.Resource.Notices.SayOfPart($"console: no answer at {url} yet; its log may say why");
        }

        await answered.ConfigureAwait(false);
        cluster.Resource.Notices.SayOfPart($"console: {url}");
        _isAwaited = 0;

        async Task WaitAsync()
        {
            while (!await AnswersAsync(http, url, stopping).ConfigureAwait(false))
                await Task.Delay(TimeSpan.FromMilliseconds(200), stopping).ConfigureAwait(false);
        }
    }

    private static async Task<bool> AnswersAsync(HttpClient http, string url, CancellationToken cancellationToken)
    {
        try
        {
            using var answer = await http.GetAsync(new Uri(url + "/health"), cancellationToken).ConfigureAwait(false);
            return answer.IsSuccessStatusCode;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }
}
