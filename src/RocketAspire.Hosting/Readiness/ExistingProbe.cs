using RocketAspire.Client;

namespace RocketAspire.Hosting.Readiness;

/// <summary>Asks a cluster that runs without the AppHost for its masters. It changes nothing there, and sends no message.</summary>
/// <remarks>The cluster is healthy when each broker group has a master that responds.</remarks>
internal sealed class ExistingProbe(ExistingCluster cluster, Action changed)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private volatile View _view = new("has not answered yet", []);

    /// <summary>Null until the parameters have their values.</summary>
    public RocketMQClientOptions? Options { get; private set; }

    /// <summary>Null when each broker group has a master that answers.</summary>
    public string? Problem => _view.Problem;

    public IReadOnlyList<LiveMaster> Masters => _view.Masters;

    public async Task RunAsync(CancellationToken stopping)
    {
        var list = await cluster.NameServers.GetValueAsync(stopping).ConfigureAwait(false);
        if (!NameServerList.TryParse(list, out var nameServers, out var problem) || ConnectionKeys.AreIn(list))
        {
            Show(new($"{cluster.NameServers.Name}: {problem ?? "write only the addresses, as 127.0.0.1:9876;127.0.0.1:9877"}", []));
            return;
        }

        if (cluster.Proxy is { } proxy && await proxy.GetValueAsync(stopping).ConfigureAwait(false) is var address
            && (!NameServerList.TryParse(address, out _, out _) || address!.Contains("://", StringComparison.Ordinal)))
        {
            Show(new($"{proxy.Name}: write the address of the proxy as host:port, such as 127.0.0.1:8081", []));
            return;
        }

        TlsClient? tls;
        try
        {
            tls = ConnectionKeys.TlsOf(cluster.Tls);
        }
        catch (InvalidDataException e)
        {
            Show(new($"WithExistingTls: {e.Message}", []));
            return;
        }

        Options = new()
        {
            NameServers = nameServers,
            Tls = tls,
            Credentials = cluster.Account is var (name, secret)
                ? new(await name.GetValueAsync(stopping).ConfigureAwait(false) ?? "",
                    await secret.GetValueAsync(stopping).ConfigureAwait(false) ?? "")
                : null,
        };
        var connection = new RocketMQConnection(Options);
        await using (connection.ConfigureAwait(false))
        {
            for (var admin = new RocketMQAdmin(connection); ; await Task.Delay(Interval, stopping).ConfigureAwait(false))
                Show(await AskAsync(admin, stopping).ConfigureAwait(false));
        }
    }

    private static async Task<View> AskAsync(RocketMQAdmin admin, CancellationToken stopping)
    {
        var (masters, problems) = (new List<LiveMaster>(), new List<string>());
        await TryAsync("name servers", async () =>
        {
            var view = await admin.Views.ReadAsync(stopping).ConfigureAwait(false);
            problems.AddRange(view.Nodes is [] ? ["the name servers know no broker"] : view.Gaps.Select(static gap => gap.Reason.Message));
            foreach (var (_, name, _, address) in view.Masters)
            {
                await TryAsync(name, async () =>
                {
                    await admin.Brokers.GetConfigAsync(address, stopping).ConfigureAwait(false);
                    masters.Add(new(name, name, address, Epoch: 0));
                }).ConfigureAwait(false);
            }
        }).ConfigureAwait(false);
        return new(problems.Count == 0 ? null : string.Join("; ", problems), masters);

        async Task TryAsync(string subject, Func<Task> ask)
        {
            try
            {
                await ask().ConfigureAwait(false);
            }
            catch (Exception e) when (!stopping.IsCancellationRequested)
            {
                problems.Add($"{subject}: {e.Message}");
            }
        }
    }

    private void Show(View view)
    {
        var isNews = view.Problem != Problem || !view.Masters.SequenceEqual(Masters);
        _view = view;
        if (isNews) changed();
    }

    private sealed record View(string? Problem, IReadOnlyList<LiveMaster> Masters);
}
