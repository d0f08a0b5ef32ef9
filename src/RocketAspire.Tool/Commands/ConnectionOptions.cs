using System.CommandLine;
using System.CommandLine.Completions;
using System.Globalization;
using RocketAspire.Operations;
using RocketAspire.Tool.Connections;
using RocketAspire.Tool.Operations;

namespace RocketAspire.Tool.Commands;

internal sealed class ConnectionOptions
{
    private readonly Option<string?> _nameServers = new("--name-servers", "-n")
    {
        Description = $"The cluster's name servers, ip:port;ip:port. Without it: {ConnectionChoice.NameServersVariable}, "
            + $"the current context, {ConnectionChoice.Local}",
        HelpName = "ADDRESSES",
        Recursive = true,
    };

    private readonly Option<string?> _context = new("--context", "-c") { Description = "A saved cluster", HelpName = "NAME", Recursive = true };

    private readonly Option<string?> _cluster = new("--cluster")
    {
        Description = "The brokerClusterName of one of several clusters on these name servers",
        HelpName = "NAME",
        Recursive = true,
    };

    private readonly Option<string[]> _expect = new("--expect")
    {
        Description = "A broker group that must be running; repeat it for several",
        HelpName = "GROUP",
        Recursive = true,
    };

    private readonly Option<string?> _accessKey = new("--access-key")
    {
        Description = $"The account's name. Without it: {ConnectionChoice.AccessKeyVariable}",
        HelpName = "NAME",
        Recursive = true,
    };

    private readonly Option<string?> _secretKey = new("--secret-key")
    {
        Description = $"The account's secret, which other users of this machine can see here. Better: {ConnectionChoice.SecretKeyVariable}",
        HelpName = "SECRET",
        Recursive = true,
    };

    private readonly Option<bool> _tls = new("--tls")
    {
        Description = "Encrypt connections; a certificate must name its node and lead to a root of this machine",
        Recursive = true,
    };

    private readonly Option<string?> _trust = new("--trust")
    {
        Description = "Trust the roots in this PEM file instead; includes --tls",
        HelpName = "FILE",
        Recursive = true,
    };

    private readonly Option<bool> _trustAny = new("--trust-any")
    {
        Description = "Accept any certificate, or with --trust any that leads to its roots; includes --tls",
        Recursive = true,
    };

    private readonly Option<string?> _timeout = new("--timeout")
    {
        Description = "How long each request may take: seconds, or a time such as 20s (2)",
        HelpName = "SECONDS",
        Recursive = true,
    };

    /// <param name="host">For the names of contexts.</param>
    public ConnectionOptions(ToolHost host)
    {
        _expect.CompletionSources.Add(NameCompletion.Of(host, this, InputSubject.Broker));
        _context.CompletionSources.Add(_ =>
        {
            try
            {
                return new ContextFile(host.SettingsFolder).Read().Contexts.Keys.Select(static name => new CompletionItem(name));
            }
            catch (ToolException)
            {
                return [];
            }
        });
    }

    /// <param name="seesAllClusters">The command looks at each cluster on the name servers.</param>
    public void AddTo(Command command, bool seesAllClusters = false)
    {
        command.Options.Add(_nameServers);
        command.Options.Add(_context);
        if (!seesAllClusters) command.Options.Add(_cluster);
        AddWithoutClusterTo(command);
    }

    /// <summary>For a command whose folder names the cluster.</summary>
    public void AddWithoutClusterTo(Command command)
    {
        Option[] all = [_expect, _accessKey, _secretKey, _tls, _trust, _trustAny, _timeout];
        foreach (var option in all) command.Options.Add(option);
    }

    public ConnectionChoice Read(ParseResult line) => new()
    {
        NameServers = line.GetValue(_nameServers),
        Context = line.GetValue(_context),
        Cluster = line.GetValue(_cluster),
        Expect = [.. (line.GetValue(_expect) ?? []).SelectMany(static text => text.Split(',')).Select(CheckGroup)],
        AccessKey = line.GetValue(_accessKey),
        SecretKey = line.GetValue(_secretKey),
        Tls = line.GetValue(_tls),
        TrustedRoots = line.GetValue(_trust),
        TrustsAny = line.GetValue(_trustAny),
        Timeout = line.GetValue(_timeout) is { } text ? ParseTimeout(text) : null,
    };

    private static string CheckGroup(string name) =>
        string.IsNullOrWhiteSpace(name) ? throw ToolException.WrongArgument("--expect is empty") : name.Trim();

    private static TimeSpan ParseTimeout(string text) =>
        (double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var seconds)
            ? seconds
            : Durations.TryParse(text)?.TotalSeconds) is > 0 and <= 3600 and var allowed
            ? TimeSpan.FromSeconds(allowed)
            : throw ToolException.WrongArgument($"--timeout: '{text}' is not allowed; allowed are up to 3600 seconds, such as 20 or 20s");
}
