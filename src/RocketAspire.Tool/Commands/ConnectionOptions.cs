using System.CommandLine;
using System.CommandLine.Completions;
using System.Globalization;
using RocketAspire.Operations;
using RocketAspire.Tool.Connections;
using RocketAspire.Tool.Operations;

namespace RocketAspire.Tool.Commands;

internal sealed class ConnectionOptions
{
    private readonly Option<string?> _nameServers = TextOption.Of(
        "--name-servers",
        "ADDRESSES",
        $"The cluster's name servers, ip:port;ip:port. Without it: {ConnectionChoice.NameServersVariable}, "
            + $"the current context, {ConnectionChoice.Local}",
        "-n");

    private readonly Option<string?> _context = TextOption.Of("--context", "NAME", "A saved cluster", "-c");

    private readonly Option<string?> _cluster =
        TextOption.Of("--cluster", "NAME", "The brokerClusterName of one of several clusters on these name servers");

    private readonly Option<string[]> _expect = new("--expect")
    {
        Description = "A broker group that must be running; repeat it for several",
        HelpName = "GROUP",
    };

    private readonly Option<string?> _accessKey =
        TextOption.Of("--access-key", "NAME", $"The account's name. Without it: {ConnectionChoice.AccessKeyVariable}");

    private readonly Option<string?> _secretKey = TextOption.Of(
        "--secret-key",
        "SECRET",
        $"The account's secret, which other users of this machine can see here. Better: {ConnectionChoice.SecretKeyVariable}");

    private readonly Option<bool> _tls = new("--tls")
    {
        Description = "Encrypt connections; a certificate must name its node and lead to a root of this machine",
    };

    private readonly Option<string?> _trust = TextOption.Of("--trust", "FILE", "Trust the roots in this PEM file instead; includes --tls");

    private readonly Option<bool> _trustAny = new("--trust-any")
    {
        Description = "Accept any certificate, or with --trust any that leads to its roots; includes --tls",
    };

    private readonly Option<string?> _timeout =
        TextOption.Of("--timeout", "SECONDS", "How long each request may take: seconds, or a time such as 20s (2)");

    /// <param name="host">For the names of contexts.</param>
    public ConnectionOptions(ToolHost host)
    {
        Option[] all = [_nameServers, _context, _cluster, .. WithoutCluster];
        foreach (var option in all) option.Recursive = true;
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

    private Option[] WithoutCluster => [_expect, _accessKey, _secretKey, _tls, _trust, _trustAny, _timeout];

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
        foreach (var option in WithoutCluster) command.Options.Add(option);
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
