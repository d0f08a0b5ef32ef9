using System.Globalization;
using System.Text;
using RocketAspire.Clusters.Topology;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Publishing.Hosts;

internal sealed class HostsReadme(Publication cluster, ClusterTopology topology, IReadOnlyList<NodeFile> nodes)
{
    private const string Guard = " An empty master doesn't start beside a slave that has messages: `rocketmq recover . NODE` fills its "
        + "store. If the slaves are lost too, `./start.sh --start-empty GROUP` starts it once without asking them.";

    private readonly bool _isDLedger = topology.Brokers.Any(b => b.IsDLedger);
    private readonly string? _controller = ControllerOf(topology);
    private readonly bool _hasSlaves = nodes.Any(n => n.Role == "SLAVE");

    public string Write()
    {
        var home = cluster.Record.HomeOf(nodes[0].Host);
        var homes = nodes.All(node => cluster.Record.HomeOf(node.Host) == home) ? $"`{home}`" : "the folder that its `rocketmq.env` names";
        var text = new StringBuilder();
        Line(text, $"# {topology.ClusterName} on bare hosts");
        Line(text, $"Name servers, as clients take them: `{topology.NameServerList}`");
        Table(text, nodes);
        Line(text, $$"""
            ## Before
            - Each host has an unpacked Apache RocketMQ ({{(_controller is null ? "4.7 or later" : "5.3 or later")}}; publish with its version as `--image-tag`) of the same version in {{homes}}, or elsewhere with `ROCKETMQ_HOME` set for `install.sh`, and a JDK of 8 or later (RocketMQ's scripts look for `javac`).
            - Each store (`storePathRootDir`, by default below `/data/rocketmq`) has room for the messages of `fileReservedTime` hours; a new cluster keeps them for five days.
            - Brokers tell clients the addresses above. RocketMQ 4 has no proxy, and the scripts leave it out there.
            - The ports of each host's `firewall.txt` are open: `all` to clients and to every host, `cluster` to the hosts and to Prometheus only. For example: `awk '$2 == "all" { print $1 }' firewall.txt | xargs -I % ufw allow proto tcp from NETWORK to any port %`, with the network of your clients and hosts.
            - The hosts' clocks agree (NTP): consumers find messages by time.
            """);
        Line(text, $"""
            ## First start
            1. Copy each folder to its host, for example `scp -r {nodes[0].Host} root@{nodes[0].Host}:rocketmq`.
            2. On each host set the heaps in `rocketmq.env` to its memory, then `./install.sh`. It makes the user `rocketmq`, the folders, the settings in `/etc/rocketmq`, the limit `vm.max_map_count` and the systemd units; it starts nothing.
            3. `./start.sh` on each host, in any order. It waits until each node listens. Brokers look for their name servers until they answer, so a slow host does no harm{(_hasSlaves ? "; a master with a new store waits in the background until its slaves confirm that they are empty" : _isDLedger ? "; a group has a leader as soon as a majority of its nodes runs" : _controller is not null ? "; a group takes messages as soon as the controllers have appointed its master and a second node has caught up" : "")}.
            4. {(cluster.Setup is null ? "Check it, as below." : "`./setup.sh` on one host creates what `topics.yml` declares. Run it again after each publish, and after a broker has lost its disk.")}

            Each script may be run again: what is done stays as it is. `./start.sh NODE` and `./stop.sh NODE` take single nodes.{(_hasSlaves ? Guard : "")}
            """);
        Line(text, $"""
            ## Checking
            `rocketmq verify .` in this folder compares the running cluster with it. With Apache's own tools{(cluster.Tls?.IsSpoken == true ? ", after `. /etc/rocketmq/tls.sh` as root" : "")}:
            ```
            {home}/bin/mqadmin clusterList -n '{topology.NameServerList}'
            {home}/bin/mqadmin getBrokerConfig -n '{topology.NameServerList}' -b {topology.Brokers[0].Address}
            {home}/bin/mqadmin updateTopic -n '{topology.NameServerList}' -c {topology.ClusterName} -t Check
            {home}/bin/mqadmin sendMessage -n '{topology.NameServerList}' -t Check -p hello
            ```
            {(cluster.Secrets.Nodes is null ? "" : $"These commands need an administrator's account in `{home}/conf/tools.yml`, as the lines `accessKey: administrator` and `secretKey: SECRET`. ")}`clusterList` must show {topology.Brokers.Length} brokers at the addresses of the table, and the same from each name server alone. `sendMessage` must say `SEND_OK`: any other status means stored but not safe.
            """);
        Line(text, "## Notes\n" + string.Join('\n', PublishReview.Notes(cluster).Select(static line => "- " + line)));
        Line(text, """
            ## Changing it
            1. Change the cluster where it was published from, and publish into this folder again. The summary names what changes.
            2. Copy each folder to its host and run `./install.sh`. It keeps the files before as `*.previous`, and restarts nothing.
            3. `rocketmq restart .` in this folder starts new nodes. It then restarts the changed ones through `ssh`, one at a time and followers first, and waits until each has caught up.
            4. `./setup.sh` on one host, if there is one, and `rocketmq verify .`.

            `mqadmin updateBrokerConfig` changes a running broker only: the next start has the published value again.

            ## Trying it without root
            `PREFIX=/tmp/try ROCKETMQ_HOME=… ./install.sh`, then `PREFIX=/tmp/try ./start.sh` and `PREFIX=/tmp/try ./stop.sh`: everything lies below that folder, no user is made, nodes run as whoever calls. `--no-systemd` without `PREFIX` is for hosts without systemd.
            """);
        return text.ToString();
    }

    public string WriteFor(string host)
    {
        var home = cluster.Record.HomeOf(host);
        var here = nodes.Where(n => n.Host == host).ToList();
        var text = new StringBuilder();
        Line(text, $"# {host} of {topology.ClusterName}");
        Line(text, $"Name servers, as clients take them: `{topology.NameServerList}`");
        Table(text, here);
        Line(text, $"""
            1. Open the ports of `firewall.txt`.
            2. Set the heaps in `rocketmq.env`, then `./install.sh` (`ROCKETMQ_HOME` says where Apache RocketMQ is, when not in `{home}`).
            3. `./start.sh`, and when all hosts are started: `{home}/bin/mqadmin clusterList -n '{topology.NameServerList}'`
            4. `./stop.sh` stops the nodes in the right order; `journalctl -u rocketmq-{here[^1].Name}` and `/var/lib/rocketmq/logs/rocketmqlogs` say what they do.

            The order over all hosts, restarts without an outage and changes are in the README.md above this folder where it was published.
            """);
        return text.ToString();
    }

    /// <summary>The address of a controller; null when masters are not appointed.</summary>
    private static string? ControllerOf(ClusterTopology topology) =>
        topology.Brokers.FirstOrDefault(static b => b.IsControlled)?.Settings.Get(BrokerConf.ControllerAddr).Split(';')[0];

    private static void Table(StringBuilder text, IEnumerable<NodeFile> nodes)
    {
        text.Append("| host | node | role | ports |\n|---|---|---|---|\n");
        foreach (var node in nodes)
        {
            var ports = string.Join(", ", node.Ports.Select(p => p.Port));
            text.Append(CultureInfo.InvariantCulture, $"| {node.Host} | {node.Name} | {node.Role} | {ports} |\n");
        }
        text.Append('\n');
    }

    private static void Line(StringBuilder text, string lines) => text.Append(lines.ReplaceLineEndings("\n")).Append("\n\n");
}
