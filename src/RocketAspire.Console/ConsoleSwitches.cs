using RocketAspire.Protocol.Config;

namespace RocketAspire.Console;

/// <summary>Checks the command line before .NET's configuration reads it, which silently ignores unknown switches.</summary>
internal static class ConsoleSwitches
{
    public const string Usage = """
        usage: dotnet run --project src/RocketAspire.Console -- [switches]

          --namesrv "A;B"      name servers of the cluster (default 127.0.0.1:9876, or NAMESRV_ADDR)
          --cluster NAME       the brokerClusterName of one of several clusters on these name servers
          --urls URL           address of the console (default http://127.0.0.1:8082)
          --read-only          hides and refuses changes
          --auth FILE          users who may sign in; create its lines with: hash-password NAME admin|reader
          --external-auth      something else, such as a proxy with a login, keeps strangers out: start without --auth
          --public-url URL     address of the reverse proxy in front of the console, such as https://rocketmq.example.com
          --proxies A,B        addresses of proxies on other machines
          --account FILE       account for the cluster, like tools.yml; or --access-key and --secret-key
          --tls                connect with TLS; a certificate must name its node and lead to a root of this machine
          --trust FILE         trust the roots in this PEM file instead; includes --tls
          --trust-any          accept any certificate of the cluster of --namesrv, or with --trust any of its roots; includes --tls
          --vip                connect to brokers at their VIP port
          --ends-with-input    ends when standard input closes, as it does when the starting program ends
          --data DIR           folder for charts, alerts, audit log and sessions; off: store none
          --settings FILE      further clusters and alerts, which pages change too (default: a file in the folder of --data)
          --poll SECONDS       time between two polls of the cluster, 0.2 to 60 (default 2)
        """;

    /// <summary>The key of <c>--cluster</c>. Under its own name, the common variable CLUSTER would set it.</summary>
    public const string Cluster = "broker-cluster";

    private static readonly string[] WithValue =
    [
        "namesrv", "urls", "auth", "public-url", "proxies", "account", "access-key", "secret-key", "data", "settings", "poll", "trust",
        "cluster",
    ];

    /// <summary>Switches that need no value.</summary>
    private static readonly string[] Flags = ["read-only", "tls", "trust-any", "external-auth", "vip", "ends-with-input"];

    /// <summary>Switches that .NET's host reads.</summary>
    private static readonly string[] HostSwitches = ["environment", "contentRoot", "applicationName"];

    public static bool AsksForHelp(IReadOnlyList<string> args) => args.Any(static arg => arg is "--help" or "-h" or "-?");

    /// <summary>Returns each switch with its value as <c>--name=value</c>.</summary>
    /// <param name="args">The command line.</param>
    /// <param name="problem">One line that names the wrong switch; null when all are valid.</param>
    public static string[] Read(IReadOnlyList<string> args, out string? problem)
    {
        problem = null;
        List<string> read = [];
        for (var i = 0; i < args.Count; i++)
        {
            var equals = args[i].IndexOf('=', StringComparison.Ordinal);
            var name = equals < 0 ? args[i] : args[i][..equals];
            if (!name.StartsWith("--", StringComparison.Ordinal))
            {
                problem = $"'{args[i]}' is no switch; --help names them";
                return [];
            }

            var bare = name[2..];
            var isFlag = Flags.Contains(bare);
            if (
                !isFlag
                && !WithValue.Contains(bare)
                && !HostSwitches.Contains(bare, StringComparer.OrdinalIgnoreCase)
                && !bare.Contains(':', StringComparison.Ordinal)
            )
            {
                var near = UnknownKeys.Nearest(bare, WithValue.Concat(Flags));
                problem = near is null
                    ? $"{name}: there is no such switch; --help names them"
                    : $"{name}: there is no such switch; did you mean --{near}?";
                return [];
            }

            var hasNext = i + 1 < args.Count && !args[i + 1].StartsWith("--", StringComparison.Ordinal);
            if (equals >= 0)
            {
                read.Add(args[i]);
            }
            else if (hasNext)
            {
                read.Add($"{name}={args[++i]}");
            }
            else if (isFlag)
            {
                read.Add($"{name}=true");
            }
            else
            {
                problem = $"{name}: a value is missing";
                return [];
            }
        }

        return [.. read.Select(
            static one => one.StartsWith("--cluster=", StringComparison.Ordinal) ? $"--{Cluster}={one.Split('=', 2)[1]}" : one)];
    }
}
