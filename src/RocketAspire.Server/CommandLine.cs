using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Net;
using RocketAspire.Protocol.Input;

namespace RocketAspire.Server;

/// <summary>The arguments after the command's name: the flags of mqnamesrv and mqbroker, and a few of ours.</summary>
internal sealed record CommandLine
{
    public string? ConfigFile { get; init; }

    public string? NameServers { get; init; }

    public bool PrintConfig { get; init; }

    public bool Help { get; init; }

    /// <summary>Ours: serve /health and /alive over HTTP on this port; null leaves HTTP out of the process.</summary>
    public int? HealthPort { get; init; }

    /// <summary>Ours: take commands that slow, fill or cut off this node, on a Unix socket.</summary>
    public bool FaultControl { get; init; }

    /// <summary>The socket; null: <c>fault.sock</c> in the store's folder.</summary>
    public string? FaultSocket { get; init; }

    /// <summary>Ours: the address of a DLedger group that only its leader listens on.</summary>
    public IPEndPoint? LeaderAddress { get; init; }

    public IPEndPoint? Listen { get; init; }

    public int? RemotingPort { get; init; }

    /// <summary>What the proxy tells clients as its addresses, as <c>host:port</c>, with commas between.</summary>
    public string? Advertise { get; init; }

    /// <summary>The proxy's <c>rmq-proxy.json</c>.</summary>
    public string? ProxyConfigFile { get; init; }

    /// <summary>Apache's proxy: <c>cluster</c> or <c>local</c>.</summary>
    public string? ProxyMode { get; init; }

    /// <summary>Ours: the proxy asks its clients for accounts of this <c>plain_acl.yml</c>.</summary>
    public string? AclFile { get; init; }

    /// <summary>Ours: the proxy asks its clients for users that the brokers keep.</summary>
    public bool Users { get; init; }

    /// <summary>Ours: the release whose proxy this one follows.</summary>
    public string? BehaveLike { get; init; }

    /// <summary>Ours: a DLedger node's log becomes its group's, and replaces what the other nodes hold.</summary>
    public bool ForceNewGroup { get; init; }

    /// <exception cref="CommandException">An argument that can't be understood.</exception>
    public static CommandLine Parse(string command, string[] args)
    {
        var given = SwitchesOf(command).Parse(args, new() { EnablePosixBundling = false, ResponseFileTokenReplacer = null });
        var problem = given.UnmatchedTokens is [var unknown, ..] ? $"unknown argument '{unknown}'"
            : given.Errors is [var error, ..] ? error.Message.TrimEnd('.')
            : null;
        if (problem is not null) throw new CommandException($"{command}: {problem} (see {command} -h)");
        var switches = given.CommandResult.Children.OfType<OptionResult>().Where(static one => !one.Implicit)
            .ToDictionary(static one => one.Option.Name, static one => one.Tokens);
        return new()
        {
            ConfigFile = Text("--configFile"),
            NameServers = Text("--namesrvAddr"),
            PrintConfig = Has("--printConfigItem"),
            Help = Has("--help"),
            HealthPort = Read("--health-port", Port),
            FaultControl = Has("--fault-control"),
            FaultSocket = Text("--fault-control"),
            LeaderAddress = Read("--leader-address", Endpoint),
            Listen = Read("--listen", Endpoint),
            RemotingPort = Read("--remoting-port", Port),
            Advertise = Read("--advertise", HostsAndPorts),
            ProxyConfigFile = Text("--proxyConfigPath"),
            ProxyMode = Text("--proxyMode"),
            AclFile = Text("--acl"),
            Users = Has("--users"),
            BehaveLike = Text("--behave-like"),
            ForceNewGroup = Has("--force-new-group"),
        };

        bool Has(string name) => switches.ContainsKey(name);
        string? Text(string name) => switches.GetValueOrDefault(name) is [.., var last] ? last.Value : null;
        T? Read<T>(string name, Func<string, string, string, T> parse) => Text(name) is { } text ? parse(command, name, text) : default;
    }

    private static Command SwitchesOf(string command)
    {
        var switches = new Command(command) { Value("--namesrvAddr", "-n"), Value("--health-port"), Flag("--help", "-h") };
        Option[] ofNodes = [Value("--configFile", "-c"), Flag("--printConfigItem", "-p", "--printImportantConfig", "-m")];
        var faultControl = new Option<string>("--fault-control") { Arity = ArgumentArity.ZeroOrOne };
        Option[] own = command switch
        {
            "broker" => [.. ofNodes, faultControl, Value("--leader-address"), Flag("--force-new-group")],
            "proxy" =>
            [
                Value("--listen"), Value("--remoting-port"), Value("--advertise"), Value("--proxyConfigPath", "-pc"),
                Value("--proxyMode", "-pm"), Value("--acl"), Value("--behave-like"), Flag("--users"),
            ],
            _ => ofNodes,
        };
        foreach (var option in own) switches.Add(option);
        return switches;

        // A list, because a switch may be repeated; its last value counts.
        static Option Value(string name, params string[] aliases) =>
            new Option<string[]>(name, aliases) { Arity = ArgumentArity.OneOrMore };
        static Option Flag(string name, params string[] aliases) => new Option<bool>(name, aliases) { Arity = ArgumentArity.Zero };
    }

    private static IPEndPoint Endpoint(string command, string name, string text)
    {
        if (IPEndPoint.TryParse(AddressText.Clean(text), out var endpoint) && endpoint.Port > 0) return endpoint;
        throw new CommandException($"{command}: {name}: '{text}' is not ip:port");
    }

    private static string HostsAndPorts(string command, string name, string text)
    {
        text = AddressText.Clean(text);
        return text.Split(',').All(IsHostAndPort) ? text : throw new CommandException($"{command}: {name}: '{text}' is not host:port");

        static bool IsHostAndPort(string one) =>
            one.LastIndexOf(':') is > 0 and var colon && !one.Contains('/') && PortOf(one[(colon + 1)..]) is not null;
    }

    private static int? Port(string command, string name, string text) =>
        PortOf(text) ?? throw new CommandException($"{command}: {name}: '{text}' is not a port from 1 to 65535");

    private static int? PortOf(string text) =>
        ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var port) && port > 0 ? port : null;
}
