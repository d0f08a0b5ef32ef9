using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Operations;
using RocketAspire.Platform;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Tool.Connections;

/// <param name="Roots">The file of roots that certificates must lead to.</param>
/// <param name="Cluster">One of several clusters on the name servers; null: all.</param>
internal sealed record ChosenCluster(RocketMQClientOptions Options, string Name, string? Roots, string? Cluster)
{
    /// <summary>The broker groups of <c>--expect</c>.</summary>
    public IReadOnlyList<string> Expect { get; init; } = [];

    public bool TrustsAny { get; init; }

    /// <summary>The saved context that names the cluster, if one does. Each session reads its groups anew.</summary>
    public (string Name, Func<SeenGroups> ReadGroups)? Context { get; init; }

    public ClusterSession Open()
    {
        var seen = Context?.ReadGroups();
        var remembered = seen?.Of(Cluster).Select(group => new ExpectedGroup(
            group,
            $"start it, or if it is gone for good: rocketmq context forget {Shell.Word(Context?.Name ?? "")} {Shell.Word(group)}",
            seen.NodesOf(group)));
        return new(Options, Cluster)
        {
            Name = Name,
            Named = Expect,
            Expected = [.. Expect.Select(static group => new ExpectedGroup(group, "start it, or check --expect")), .. remembered ?? []],
            Seen = seen,
        };
    }
}

/// <summary>What the command line says about the cluster. What it leaves out comes from the environment or a context.</summary>
/// <remarks>
/// Requests have timeouts and the command has none, because that could only report that time ran out. Each request may take two seconds,
/// and all name servers together four. adopt and the commands for a published folder allow 10 s.
/// </remarks>
internal sealed record ConnectionChoice
{
    /// <summary>Where <c>rocketmq up</c> puts its first name server.</summary>
    public const string Local = "127.0.0.1:9876";

    public const string NameServersVariable = "NAMESRV_ADDR";
    public const string AccessKeyVariable = "ROCKETMQ_ACCESS_KEY";
    public const string SecretKeyVariable = "ROCKETMQ_SECRET_KEY";

    /// <summary>Two silent nodes one after the other still leave the command below five seconds.</summary>
    private static readonly TimeSpan LongestTimeout = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan AllNameServers = TimeSpan.FromSeconds(4);

    public string? NameServers { get; init; }

    public string? Context { get; init; }

    public string? Cluster { get; init; }

    public IReadOnlyList<string> Expect { get; init; } = [];

    public string? AccessKey { get; init; }

    public string? SecretKey { get; init; }

    public bool Tls { get; init; }

    public string? TrustedRoots { get; init; }

    /// <summary>Any certificate is accepted; with roots, any that leads to them.</summary>
    public bool TrustsAny { get; init; }

    /// <summary>Whether the command line says which certificates to accept. That turns TLS on, and replaces what a context says.</summary>
    public bool NamesTrust => TrustsAny || TrustedRoots is not null;

    /// <summary>How long each request may take; null: short enough for an error within five seconds.</summary>
    public TimeSpan? Timeout { get; init; }

    public RocketMQClientOptions ToOptions(ToolHost host) => Resolve(host).Options;

    public ChosenCluster Resolve(ToolHost host)
    {
        var (saved, context) = Find(host);
        var accessKey = AccessKey ?? host.Variable(AccessKeyVariable) ?? saved.AccessKey;
        var secretKey = SecretKey ?? host.Variable(SecretKeyVariable) ?? saved.SecretKey;
        if (string.IsNullOrEmpty(accessKey) != string.IsNullOrEmpty(secretKey))
        {
            throw ToolException.WrongArgument("an account needs both keys: give --access-key and --secret-key, or set "
                + $"{AccessKeyVariable} and {SecretKeyVariable}");
        }
        if (!NameServerList.TryParse(saved.NameServers, out var nameServers, out var problem)) throw ToolException.WrongArgument(problem);
        var timeout = Timeout ?? host.RequestTimeout
            ?? TimeSpan.FromTicks(Math.Min(LongestTimeout.Ticks, AllNameServers.Ticks / nameServers.Count));
        var (roots, trustsAny) = NamesTrust ? (TrustedRoots, TrustsAny) : (saved.TrustedRoots, saved.TrustAny);
        var usesTls = Tls || saved.Tls || trustsAny || roots is not null;
        var options = new RocketMQClientOptions
        {
            NameServers = nameServers,
            RequestTimeout = timeout,
            ConnectTimeout = timeout,
            Credentials = string.IsNullOrEmpty(accessKey) ? null : new AclCredentials(accessKey, secretKey!),
            Tls = usesTls ? OpenTls(roots, trustsAny) : null,
        };
        var addresses = string.Join(';', nameServers);
        var (name, cluster) = (context is null ? addresses : $"{context} ({addresses})", Cluster ?? saved.Cluster);
        return new(options, cluster is null ? name : $"{cluster} at {name}", roots, cluster)
        {
            TrustsAny = trustsAny,
            Expect = Expect,
            Context = context is null ? null : (context, () => GroupsOf(host, context)),
        };
    }

    public static SeenGroups GroupsOf(ToolHost host, string context) =>
        new(host.SettingsFolder, context, text => host.Errors.WriteLine("rocketmq: " + text));

    /// <summary>Returns a warning when the environment names another cluster than the current context; else null.</summary>
    public static string? OverriddenContext(ToolHost host)
    {
        if (host.Variable(NameServersVariable) is not { Length: > 0 } variable) return null;
        try
        {
            var all = new ContextFile(host.SettingsFolder).Read();
            return all.Current is { } name && all.Contexts.TryGetValue(name, out var saved) && saved.NameServers != variable
                ? $"{NameServersVariable}={variable} wins over the current context {name}; unset it, or add --context {Shell.Word(name)}"
                : null;
        }
        catch (ToolException)
        {
            // The command needs no context, so a damaged file must not stop it.
            return null;
        }
    }

    /// <summary>An option wins over the environment, and the environment over the current context.</summary>
    private (SavedContext Saved, string? Context) Find(ToolHost host)
    {
        if (NameServers is not null && Context is not null)
            throw ToolException.WrongArgument("--name-servers and --context both name a cluster: leave one out");
        if (NameServers is not null) return (new() { NameServers = NameServers }, null);
        if (Context is null && host.Variable(NameServersVariable) is { Length: > 0 } variable)
        {
            if (OverriddenContext(host) is { } line) host.Errors.WriteLine("rocketmq: " + line);
            return (new() { NameServers = variable }, null);
        }

        var contexts = new ContextFile(host.SettingsFolder).Read();
        if ((Context ?? contexts.Current) is not { } name) return (new() { NameServers = Local }, null);
        if (contexts.Contexts.TryGetValue(name, out var saved)) return (saved, name);
        var near = UnknownKeys.Nearest(name, contexts.Contexts.Keys);
        throw ToolException.NotFound($"there is no context {name}; {(near is null ? "see rocketmq context list" : $"did you mean {near}?")}");
    }

    private static TlsClient OpenTls(string? roots, bool trustsAny)
    {
        try
        {
            return TlsTrust.Of(roots, trustsAny);
        }
        catch (InvalidDataException e)
        {
            throw new ToolException(ToolExit.WrongArguments, $"{e.Message}; give a PEM file with --trust", e);
        }
    }
}
