using RocketAspire.Production.Publishing.Records;

namespace RocketAspire.Containers.Long.Tests.Publishing.Life;

/// <summary>Network namespaces without systemd, which run our own nodes.</summary>
/// <param name="apache">An unpacked release that runs instead.</param>
internal sealed class EngineHosts(ProgressLog log, string? apache = null) : HostsSite(log)
{
    public override string[] RestartOptions => Hosts.RestartOptions;

    protected override string Distribution => field ??= apache ?? Hosts.OwnDistribution();

    public override string[] PublishSwitches(bool hasThirdHost) => [.. base.PublishSwitches(hasThirdHost), "--proxy", "false"];

    public Task AddAsync() => Hosts.AddAsync(3);

    public async Task StartAsync()
    {
        await InstallAsync();
        await Task.WhenAll(Record.Hosts.Select(host => OnAsync(host, "sh start.sh")));
    }

    public override Task InstallAsync() =>
        Task.WhenAll(Record.Hosts.Select(host => OnAsync(host, $"ROCKETMQ_HOME={Distribution} sh install.sh")));

    /// <summary>Faster than <c>setup.sh</c>, which starts a program for each step.</summary>
    public override async Task SetUpAsync() =>
        Assert.Equal(0, (await ToolAsync(["apply", Output + "/topics.yml", "-n", NameServers])).Code);

    public override Task KillAsync(RecordedNode node) =>
        OnAsync(node.Host, $"kill -s KILL -- -$(cat $PREFIX/var/lib/rocketmq/run/{node.Name}.pid)");

    public override async Task LoseAsync(string host)
    {
        await Hosts.LosePowerAsync(host);
        Directory.Delete(Hosts[host], recursive: true);
        await Hosts.RestorePowerAsync(host);
    }

    public override Task<string> TroubleAsync() => PublishedShop.RunAsync(Hosts[""], null, "sh", "-c",
        """for file in $(find . -name '*.out' -o -name '*.log'); do grep -HE 'WARN|ERROR' "$file" | tail -n 5; done""");

    protected override Task<string> OnAsync(string host, string script) => Hosts.OnAsync(host, "set -e\n" + script);
}
