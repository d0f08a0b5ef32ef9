using Aspire.Hosting;
using RocketAspire.Hosting;
using RocketAspire.Protocol.Config;
using RocketAspire.Testing;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Long.Tests;

/// <summary>An AppHost, <c>rocketmq up</c> and a test server give the brokers of one plan the same settings.</summary>
public sealed class SameClusterTests
{
    private static readonly string[] Places = ["listenPort", "namesrvAddr", "dLegerPeers", "storePathRootDir", "storePathCommitLog"];

    private static readonly string[] OfTestServers =
    [
        // Users' tests rely on the cluster's name, and on getting up to 8 queues for a new topic.
        "brokerClusterName", "defaultTopicQueueNums",
        // Each send must feel a fault of the disk.
        "flushDiskType",
        // Small files keep a test's folder cheap.
        "mappedFileSizeCommitLog", "mappedFileSizeConsumeQueue", "maxHashSlotNum", "maxIndexNum",
    ];

    [Theory]
    [InlineData("single", null, 1, 0, 0, true)]
    [InlineData("2m-2s-sync", "4.9", 2, 1, 0, false)]
    [InlineData("dledger", "5.3", 1, 0, 3, false)]
    public async Task The_files_differ_only_in_places_and_in_what_keeps_a_test_server_small(
        string topology, string? release, int masters, int slaves, int dLedgerNodes, bool isKept)
    {
        using var folder = new TemporaryFolder();
        string[] args = ["--topology", topology, "--port-offset", "auto", .. release is null ? [] : (string[])["--behave-like", release]];
        var builder = DistributedApplication.CreateBuilder([.. args, .. DataPath("apphost")]);
        var cluster = builder.AddRocketMQ("rocketmq").Resource;
        await using var app = builder.Build();
        await using var up = await LocalUp.StartAsync([.. args, .. DataPath("up"), "--proxy", "false"]);
        await using var server = await RocketMQTestServer.StartAsync(
            new()
            {
                Masters = masters,
                SlavesPerMaster = slaves,
                DLedgerNodes = dLedgerNodes,
                BehaveLike = release,
                Folder = isKept ? folder["server"] : null,
            },
            Ct);

        Assert.Equal(cluster.Topology!.Brokers.Select(static node => node.Name), server.Brokers.Select(static node => node.Name));
        foreach (var node in cluster.Topology.Brokers)
        {
            Assert.Equal(isKept ? null : "2147483648", node.Conf.Get("commitLogSizeLimit"));
            Assert.Equal(Lines(node.Conf, Places), Lines(Read(up.Answer.GetProperty("data").GetString()!), Places));
            // A test server keeps the release's own name for retry topics.
            Assert.Equal(release == "5.3" ? "true" : null, node.Conf.Get("enableRetryTopicV2"));
            Assert.Equal(
                Lines(node.Conf, [.. Places, .. OfTestServers, "enableRetryTopicV2"]),
                Lines(Read(server.Folder), [.. Places, .. OfTestServers]));

            PropertiesFile Read(string data) => PropertiesFile.Parse(File.ReadAllText(Path.Combine(data, node.Name, "broker.conf")));
        }

        string[] DataPath(string name) => isKept ? ["--data-path", folder[name]] : [];
    }

    private static IEnumerable<string> Lines(PropertiesFile file, string[] except) =>
        file.Lines.Where(line => !except.Contains(line.Key)).Select(static line => $"{line.Key}={line.Value}");
}
