using System.Globalization;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Clusters.Readiness;
using RocketAspire.Clusters.Settings;
using RocketAspire.Hosting.Nodes;
using RocketAspire.Hosting.Standalone;
using RocketAspire.Hosting.Workarounds;
using RocketAspire.Platform;

namespace RocketAspire.Hosting.Engines;

/// <summary>
/// The web console beside a cluster: a process of the built console, started once the cluster is ready, which doesn't wait for it.
/// </summary>
/// <param name="portOffset">Added to its port; asked when it starts.</param>
internal sealed class WebConsole(IResourceBuilder<RocketMQClusterResource> cluster, Func<int> portOffset)
{
    private const string Suffix = "-console";
    private const string Endpoint = "http";
    private const string HistoryFolder = "console";
    private const string Loopback = RocketMQSettings.Loopback;
    private const int Port = 8082;
    private static readonly TimeSpan StartLimit = TimeSpan.FromSeconds(30);

    private ExecutableResource? _console;
    private int _isAwaited;
    private int? _otherPort;

    private int OwnPort => _otherPort ?? Port + portOffset();

    private string Url => string.Create(CultureInfo.InvariantCulture, $"http://{Loopback}:{OwnPort}");

    /// <summary>The address at which GitHub forwards the port of a codespace; null on other machines.</summary>
    private string? ForwardedUrl
    {
        get
        {
            var settings = cluster.ApplicationBuilder.Configuration;
            if (!string.Equals(settings["CODESPACES"], "true", StringComparison.OrdinalIgnoreCase)) return null;
            var (name, domain) = (settings["CODESPACE_NAME"], settings["GITHUB_CODESPACES_PORT_FORWARDING_DOMAIN"]);
            return string.Create(CultureInfo.InvariantCulture, $"https://{name}-{OwnPort}.{domain}");
        }
    }

    private string Link => ForwardedUrl ?? Url;

    /// <summary>Adds the console to the model, or removes it. An AppHost that was built without the console has none.</summary>
    /// <param name="besideDashboard">Whether Apache's dashboard has the usual port.</param>
    public void Follow(bool isWanted, bool besideDashboard)
    {
        if (besideDashboard) _otherPort ??= PortBesideDashboard();
        else _otherPort = null;

        var app = cluster.ApplicationBuilder;
        if (isWanted)
        {
            _console ??= TryAdd(app);
        }
        else if (_console is not null)
        {
            app.Resources.Remove(_console);
            _console = null;
        }

        cluster.Resource.ConsoleUrl = _console is null ? null : Link;
        if (_console is null) return;
        app.CreateResourceBuilder(_console).WithEndpoint(Endpoint, e => e.ListenAt("http", OwnPort, Loopback));
    }

    private int PortBesideDashboard()
    {
        var next = Port + 1 + portOffset();
        return PortCheck.IsFree(next) ? next : ProxyRemotingPort.Free(Loopback);
    }

    private ExecutableResource? TryAdd(IDistributedApplicationBuilder app)
    {
        if (CarriedProgram.Find(app, CarriedProgram.Console) is not { } assembly) return null;
        var isAvailable = File.Exists(assembly) || OnDemandBuilds.Covers(app, assembly);
        return isAvailable ? Add(app, assembly) : null;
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
            if (ForwardedUrl is { } forwarded)
            {
                // The console refuses each host name and origin that it doesn't know. GitHub's login protects a forwarded port.
                context.Args.Add("--public-url=" + forwarded);
                context.Args.Add("--external-auth=true");
            }

            if (topology is null) return;
            // The console uses the probes' account. It gets the file's path, so that the secret appears in no process list.
            var account = ProbeAccount.Of(topology, cluster.Resource.DataPath);
            if (account is { Credentials: not null, IsFile: true } && cluster.Resource.ToolAccount is null)
                context.Args.Add("--account=" + account.Path);
            // As for the probes: these nodes are the AppHost's own, and may have made their certificates themselves.
            if (ProbeConnection.TlsOf(topology) is not null) context.Args.Add("--trust-any=true");
        });
        console.WithEnvironment(context => cluster.Resource.ToolAccount?.Tell(context.EnvironmentVariables));
        console.WithEnvironment(context => context.EnvironmentVariables["AppHost__Nodes"] = NodeList());
        console.WithUrls(context =>
        {
            // Aspire may add names such as NAME.dev.localhost, which the console refuses.
            context.Urls.RemoveAll(static url => url.Endpoint?.EndpointName == Endpoint);
            context.Urls.Add(new ResourceUrlAnnotation { Url = Link, Endpoint = console.GetEndpoint(Endpoint) });
        });
        // A wait for its health includes this handler. A health check would log an error for each try during its start.
        app.Eventing.Subscribe<ResourceReadyEvent>(console.Resource, (_, token) => WaitForAnswerAsync(Url, token));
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
        var nodes = cluster.Resource.Nodes.Select(static node => $"{node.Name},{node.Broker?.BrokerName},{node.Address}");
        return string.Join(';', nodes);
    }

    public static bool IsFree(RocketMQSettings settings, int portOffset) => !settings.Console || Taken(Port + portOffset) is null;

    private static string? Taken(int port) => PortCheck.OptionalPortTaken(Loopback, port, "console", "web console");

    /// <summary>A temporary cluster keeps no history.</summary>
    private static string History(RocketMQClusterResource cluster) =>
        cluster.IsDataTemporary ? "off" : Path.Combine(cluster.DataPath, HistoryFolder);

    /// <summary>Prints its address when it answers, also when that takes long.</summary>
    private async Task TellAsync(string url, CancellationToken stopping)
    {
        if (Interlocked.Exchange(ref _isAwaited, 1) != 0) return;
        var answered = WaitForAnswerAsync(url, stopping);
        var first = await Task.WhenAny(answered, Task.Delay(StartLimit, stopping)).ConfigureAwait(false);
        var isLate = first != answered && !first.IsCanceled;
        if (isLate) cluster.Resource.Notices.SayOfPart($"console: no answer at {url} yet; its log may say why");

        await answered.ConfigureAwait(false);
        cluster.Resource.Notices.SayOfPart($"console: {Link}");
        _isAwaited = 0;
    }

    private static async Task WaitForAnswerAsync(string url, CancellationToken cancellationToken)
    {
        // A system's proxy can't reach this machine's loopback address.
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { Timeout = Timeout.InfiniteTimeSpan };
        while (!await AnswersAsync(http, url, cancellationToken).ConfigureAwait(false))
            await Task.Delay(TimeSpan.FromMilliseconds(200), cancellationToken).ConfigureAwait(false);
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
