using System.CommandLine;
using System.CommandLine.Parsing;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Console;

/// <summary>Checks the command line before .NET's configuration reads it, which silently ignores unknown switches.</summary>
internal static class ConsoleSwitches
{
    /// <summary>The key of <c>--cluster</c>. Under its own name, the common variable CLUSTER would set it.</summary>
    public const string Cluster = "broker-cluster";

    private static readonly string[] HostSwitches = ["--environment", "--contentRoot", "--applicationName"];

    public static bool AsksForHelp(IReadOnlyList<string> args) => args.Any(static arg => arg is "--help" or "-h" or "-?");

    public static int PrintHelp() => CreateCommand([]).Parse("--help").Invoke();

    /// <summary>Returns each switch with its value as <c>--name=value</c>.</summary>
    /// <param name="problem">One line that names the wrong switch; null when all are valid.</param>
    public static string[] Read(IReadOnlyList<string> args, out string? problem)
    {
        var command = CreateCommand(args);
        // The library would split --A:B=1 at the colon, and drop the empty value of --cluster=, which overrides the environment.
        string[] words = [.. args.SelectMany(static arg => IsSwitch(arg) ? arg.Split('=', 2) : [arg])];
        var parsed = command.Parse(words, new() { ResponseFileTokenReplacer = null });
        List<OptionResult> given = [.. parsed.CommandResult.Children.OfType<OptionResult>().Where(static one => !one.Implicit)];
        problem = given.Find(one => LacksValue(one, args)) is { } empty ? $"{empty.Option.Name}: a value is missing"
            : parsed.UnmatchedTokens is [var unknown, ..] ? WhyUnknown(unknown, command)
            : parsed.Errors is [var error, ..] ? error.Message
            : null;
        return problem is null ? [.. given.Select(AsSetting)] : [];
    }

    private static RootCommand CreateCommand(IReadOnlyList<string> args)
    {
        var command = new RootCommand("The web console for RocketMQ.")
        {
            Value("--namesrv", "A;B", "name servers of the cluster (default 127.0.0.1:9876, or NAMESRV_ADDR)"),
            Value("--cluster", "NAME", "the brokerClusterName of one of several clusters on these name servers"),
            Value("--urls", "URL", "address of the console (default http://127.0.0.1:8082)"),
            Flag("--read-only", "hides and refuses changes"),
            Value("--auth", "FILE", "users who may sign in; create its lines with: hash-password NAME admin|reader"),
            Flag("--external-auth", "something else, such as a proxy with a login, keeps strangers out: start without --auth"),
            Value("--public-url", "URL", "address of the reverse proxy in front of the console, such as https://rocketmq.example.com"),
            Value("--proxies", "A,B", "addresses of proxies on other machines"),
            Value("--account", "FILE", "account for the cluster, like tools.yml"),
            Value("--access-key", "NAME", "with --secret-key, instead of --account"),
            Value("--secret-key", "SECRET", "with --access-key"),
            Flag("--tls", "connect with TLS; a certificate must name its node and lead to a root of this machine"),
            Value("--trust", "FILE", "trust the roots in this PEM file instead; includes --tls"),
            Flag("--trust-any", "accept any certificate of the cluster of --namesrv, or with --trust any of its roots; includes --tls"),
            Flag("--vip", "connect to brokers at their VIP port"),
            Flag("--ends-with-input", "ends when standard input closes, as it does when the starting program ends"),
            Value("--data", "DIR", "folder for charts, alerts, audit log and sessions; off: store none"),
            Value("--settings", "FILE", "further clusters and alerts, which pages change too (default: a file in the folder of --data)"),
            Value("--poll", "SECONDS", "time between two polls of the cluster, 0.2 to 60 (default 2)"),
        };
        command.Options.Remove(command.Options.OfType<VersionOption>().Single());
        foreach (var name in args.Select(static arg => arg.Split('=')[0]).Where(IsForHost).Distinct()) command.Add(Value(name, "", ""));
        return command;
    }

    /// <summary>The host also reads sections, such as <c>--Logging:LogLevel:Default</c>.</summary>
    private static bool IsForHost(string name) =>
        HostSwitches.Contains(name, StringComparer.OrdinalIgnoreCase) || (IsSwitch(name) && name.Contains(':'));

    /// <summary>A list, because a switch may be repeated; its last value counts.</summary>
    private static Option<string[]> Value(string name, string helpName, string description) =>
        new(name) { HelpName = helpName, Description = description, Arity = ArgumentArity.OneOrMore };

    private static Option<bool> Flag(string name, string description) => new(name) { Description = description };

    /// <summary>The library would take <c>--read-only</c> for the folder in <c>--data --read-only</c>.</summary>
    private static bool LacksValue(OptionResult given, IReadOnlyList<string> args) => given.Option is Option<string[]>
        && (given.Tokens.Count == 0 || given.Tokens.Any(token => IsSwitch(token.Value) && args.Contains(token.Value)));

    private static bool IsSwitch(string argument) => argument.StartsWith("--", StringComparison.Ordinal);

    private static string AsSetting(OptionResult given)
    {
        var name = given.Option.Name == "--cluster" ? "--" + Cluster : given.Option.Name;
        return $"{name}={(given.Tokens is [.., var last] ? last.Value : "true")}";
    }

    private static string WhyUnknown(string argument, Command command)
    {
        if (!IsSwitch(argument)) return $"'{argument}' is no switch; --help names them";
        var name = argument.Split('=')[0];
        var near = UnknownKeys.Nearest(name[2..], command.Options.Select(static option => option.Name[2..]));
        return $"{name}: there is no such switch; {(near is null ? "--help names them" : $"did you mean --{near}?")}";
    }
}
