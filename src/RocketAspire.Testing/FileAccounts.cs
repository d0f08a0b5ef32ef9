using System.Text;
using Microsoft.Extensions.Logging;
using RocketAspire.Broker.AclV1;
using RocketAspire.Broker.Settings;
using RocketAspire.Client;

namespace RocketAspire.Testing;

/// <summary>ACL 1.0: accounts in a file that brokers read.</summary>
internal sealed class FileAccounts : AccessControl
{
    private readonly AclOptions _files;

    public FileAccounts(IReadOnlyList<RocketMQTestAccount> accounts, string folder)
    {
        _files = new AclOptions(Path.Combine(folder, "plain_acl.yml"), Path.Combine(folder, "acl"));
        Directory.CreateDirectory(folder);
        File.WriteAllText(_files.DefaultFile, Write(accounts));
    }

    public override BrokerOptions Apply(BrokerOptions options) => options with { Acl = _files, Credentials = Own };

    public override CallCheck OpenCallCheck(RocketMQAdmin admin, TimeProvider time, ILoggerFactory loggerFactory)
    {
        var accounts = AclV1Accounts.Open(_files, time, loggerFactory);
        return new CallCheck(
            (accessKey, remote, signature, signed, needs) => new(accounts.Refuse(accessKey, remote, signature, signed, needs)), accounts);
    }

    private static string Write(IReadOnlyList<RocketMQTestAccount> accounts)
    {
        var yaml = new StringBuilder("accounts:\n");
        yaml.Append($"- accessKey: {Quote(Own.AccessKey)}\n  secretKey: {Quote(Own.SecretKey)}\n  admin: true\n");
        foreach (var account in accounts)
        {
            yaml.Append($"- accessKey: {Quote(account.AccessKey)}\n  secretKey: {Quote(account.SecretKey)}\n  admin: false\n");
            yaml.Append($"  defaultTopicPerm: {Permission(account.SendsTo.Contains("*"), account.Consumes.Contains("*"))}\n");
            yaml.Append($"  defaultGroupPerm: {Permission(false, account.Groups.Contains("*"))}\n");
            Append(yaml, "topicPerms", account.SendsTo.Union(account.Consumes), topic => Permission(
                Has(account.SendsTo, topic), Has(account.Consumes, topic)));
            Append(yaml, "groupPerms", account.Groups, static _ => "SUB");
        }

        return yaml.ToString();
    }

    private static void Append(StringBuilder yaml, string list, IEnumerable<string> names, Func<string, string> permission)
    {
        var named = names.Where(static name => name != "*").ToList();
        if (named.Count == 0) return;
        yaml.Append($"  {list}:\n");
        foreach (var name in named) yaml.Append($"  - {Quote($"{name}={permission(name)}")}\n");
    }

    private static bool Has(IReadOnlyList<string> names, string name) => names.Contains(name) || names.Contains("*");

    private static string Permission(bool send, bool consume) =>
        (send, consume) switch { (true, true) => "PUB|SUB", (true, false) => "PUB", (false, true) => "SUB", _ => "DENY" };

    private static string Quote(string text) => $"'{text.Replace("'", "''", StringComparison.Ordinal)}'";
}
