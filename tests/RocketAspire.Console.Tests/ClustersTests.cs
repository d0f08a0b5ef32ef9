using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Console.Cluster;
using RocketAspire.Console.Settings;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Tests;

/// <summary>Several clusters in one console.</summary>
public sealed partial class ClustersTests
{
    [Fact]
    public async Task Clusters_come_and_go_with_the_settings_while_others_keep_their_state()
    {
        await using var settings = SettingsStore.Open(null, TimeProvider.System, NullLogger.Instance);
        var options = new ConsoleOptions { NameServers = ["127.0.0.1:1"], HasNameServers = false };
        var list = new ClusterList(options, settings, TimeProvider.System, NullLoggerFactory.Instance);
        await list.StartAsync(Ct);
        Assert.Equal(["default"], list.All.Select(static one => one.Name));

        settings.Change(now => new ClusterEntries(options).With(now, new ClusterSettings { Name = "prod", Namesrv = "127.0.0.1:2" }));
        var (first, prod) = (list.First, list.Find("prod")!);
        Assert.Equal(["default", "prod"], list.All.Select(static one => one.Name));
        Assert.Equal(["127.0.0.1:1", "127.0.0.1:2"], first.Gateway.NameServers.Concat(prod.Gateway.NameServers));

        settings.Change(now => now with { Clusters = [now.Clusters[0] with { Tls = true }] });
        Assert.Same(first, list.First);
        Assert.NotSame(prod, list.Find("prod"));
        await Eventually.TrueAsync("an open page of the former cluster tells its end", () =>
            prod.Poller.Current.Problem is ClusterRemovedException);

        settings.Change(now => now with { Corrections = null });
        Assert.Equal("prod", list.First.Name);
        await list.StopAsync(Ct);
    }

    /// <summary>An address that begins with a slash leads to the first cluster.</summary>
    [Fact]
    public void No_link_of_a_page_leaves_the_chosen_cluster()
    {
        var folder = Path.Combine(ConsoleProcess.Sources, "Components");
        var links = Directory.EnumerateFiles(folder, "*.*", SearchOption.AllDirectories)
            .Where(static file => Path.GetFileName(file) is not ("App.razor" or "Login.razor"))
            .SelectMany(static file =>
                File.ReadLines(file)
                    .Where(static line => !line.StartsWith("@page", StringComparison.Ordinal) && Absolute().IsMatch(line))
                    .Select(line => $"{Path.GetFileName(file)}: {line.Trim()}")
            );

        Assert.Equal([], links);
    }

    [GeneratedRegex("""["(]/[a-z?"]""")]
    private static partial Regex Absolute();
}
