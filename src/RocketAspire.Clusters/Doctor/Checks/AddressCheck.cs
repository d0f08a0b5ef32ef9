using System.Globalization;
using RocketAspire.Operations;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Doctor.Checks;

/// <summary>Each node answers at the address that clients are told.</summary>
internal static class AddressCheck
{
    private const string Name = "address";
    private const string ListenPort = "listen port";
    private const string WrongList = "the list of name servers is wrong for this machine: give it another --host";
    private const string WrongAddress = "its address is wrong for this machine: set brokerIP1, or --host, to one that clients reach";

    public static IEnumerable<DoctorFinding> Examine(ClusterFacts facts)
    {
        var nameServers = DoctorChecks.Count(facts.NameServers.Length, "name server");
        var brokers = DoctorChecks.Count(facts.Brokers.Length, "broker");
        return Bad(facts).OrOk(Name, 1, $"{nameServers} and {brokers} answer at the addresses that clients are told");
    }

    private static IEnumerable<DoctorFinding> Bad(ClusterFacts facts)
    {
        foreach (var n in facts.NameServers)
        {
            if (n.Unreachable is { } why) yield return Fail(n.Name, n.Address, why, n.IsListening, WrongList);
        }

        foreach (var b in facts.Brokers)
        {
            if (b.Unreachable is { } why) yield return Fail(b.Name, b.Node.Address, why, b.IsListening, WrongAddress);
            if (b.IsAccountRefused)
            {
                yield return DoctorFinding.Fail(
                    Name, $"{b.Name} refuses the account, so it wasn't examined: {b.Refusal}", "give the keys of an administrator");
            }
            else if (b.Refusal is { } refusal)
            {
                yield return DoctorFinding.Warn(
                    Name,
                    $"{b.Name} answers and doesn't tell its settings: {refusal}",
                    "give an administrator's account with --access-key and --secret-key, or in conf/tools.yml of ROCKETMQ_HOME"
                );
            }
        }
    }

    private static DoctorFinding Fail(string name, string address, string why, bool isListening, string whenItRuns) =>
        TlsTrust.IsRefusal(why)
        ? DoctorFinding.Fail(Name, $"{name} is not trusted: {TlsTrust.WithoutAdvice(why)}", TlsTrust.Advice)
        : DoctorFinding.Fail(
            Name,
            $"{name} doesn't answer at {address}: {why}",
            isListening
                ? $"{name} takes connections, so its address is right: it is still starting, is paused, or its machine is too busy; look "
                    + $"at what it logs, and ask again"
                : $"look at what {name} logs: it may have failed, or still be starting; when it runs and the port is open, {whenItRuns}"
        );

    /// <summary>A broker tells clients its own listen port, so they miss it when that port is published under another number.</summary>
    public static IEnumerable<DoctorFinding> ExamineListenPorts(ClusterFacts facts) =>
        WrongListenPorts(facts)
            .OrOk(
                ListenPort,
                facts.IsGenerated ? facts.Brokers.Count(b => b.InForce is not null) : 0,
                "each broker is reached at the port that it listens on and advertises"
            );

    private static IEnumerable<DoctorFinding> WrongListenPorts(ClusterFacts facts)
    {
        foreach (var b in facts.Brokers)
        {
            var told = b.InForce?.Get(BrokerConf.ListenPort.Name);
            if (!int.TryParse(told, NumberStyles.None, CultureInfo.InvariantCulture, out var port)) continue;
            if (port != b.Node.ListenPort)
            {
                yield return DoctorFinding.Fail(
                    ListenPort,
                    $"{b.Name} is reached at port {b.Node.ListenPort} and listens on {port}, which is what it tells clients",
                    $"publish port {port} as {port}, or set listenPort={b.Node.ListenPort}"
                );
            }
        }
    }
}
