using RocketAspire.Platform;
using RocketAspire.Protocol.Bodies;
using YamlDotNet.RepresentationModel;

namespace RocketAspire.Broker.AclV1;

/// <remarks>Source of the form: https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/distribution/conf/plain_acl.yml</remarks>
internal sealed record AclV1File(string Path, IReadOnlyList<AddressRule> White, IReadOnlyList<AclV1Account> Accounts, DataVersion Version)
{
    /// <summary>The first line that Apache's broker can't read as it is written; 0 when it reads all of them.</summary>
    public int ChangedLine { get; init; }

    // Rules of a broker are a few hundred accounts; a larger file is the wrong one.
    public const int MaxBytes = 4 * 1024 * 1024;

    /// <summary>Null when the file is empty.</summary>
    /// <exception cref="AclV1Exception">It can't be read, isn't YAML, or a rule is wrong.</exception>
    public static AclV1File? Read(string path) =>
        ReadTree(path, static file => EditedFile.ReadBytes(file), out var changed) is { } root
            ? From(path, root) with { ChangedLine = changed }
            : null;

    public static AclV1File Empty(string path) => new(path, [], [], DataVersion.Zero);

    /// <summary>The file's top mapping; null when there is none.</summary>
    /// <exception cref="AclV1Exception">It can't be read or isn't YAML.</exception>
    public static YamlMappingNode? ReadTree(string path, Func<string, byte[]> readBytes, out int changedLine)
    {
        changedLine = 0;
        try
        {
            if (!File.Exists(path)) return null;
            if (new FileInfo(path).Length > MaxBytes) throw new AclV1Exception($"larger than {MaxBytes} bytes");
            return AclV1Tree.Parse(readBytes(path), out changedLine);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new AclV1Exception(e.Message) { IsReadFailure = true };
        }
    }

    /// <exception cref="AclV1Exception">A rule is wrong.</exception>
    public static AclV1File From(string path, YamlMappingNode root)
    {
        var white = new List<AddressRule>();
        foreach (var address in AclV1Yaml.List(root, AclV1Yaml.GlobalWhiteAddresses) ?? []) white.Add(AddressRule.Parse(address));
        var accounts = new List<AclV1Account>();
        foreach (var node in AclV1Yaml.Sequence(root, AclV1Yaml.Accounts)?.Children ?? [])
        {
            if (node is not YamlMappingNode account) throw new AclV1Exception("each of the accounts must be a mapping");
            accounts.Add(new AclV1Account(AclV1Yaml.ReadAccount(account)));
        }

        return new AclV1File(path, white, accounts, AclV1Yaml.ReadVersion(root));
    }
}
