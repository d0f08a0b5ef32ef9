using System.Net;
using System.Security.Cryptography;
using System.Text;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Broker.AclV1;

/// <summary>All rules in force at one moment. Never changes.</summary>
/// <remarks>
/// Sources: PlainAccessValidator and PlainPermissionManager of
/// https://github.com/apache/rocketmq/tree/rocketmq-all-4.9.8/acl/src/main/java/org/apache/rocketmq/acl/plain, with their words.
/// </remarks>
internal sealed class AclV1Rules
{
    // Signed by clients from 4.9.4 on, and not by older ones.
    private const string UniqueKeyQuery = "_UNIQUE_KEY_QUERY";

    private readonly Dictionary<string, (AclV1Account Account, string Path)> _accounts = new(StringComparer.Ordinal);
    private readonly List<AddressRule> _white = [];

    /// <param name="files">The files, the first one of an account wins.</param>
    public AclV1Rules(IReadOnlyList<AclV1File> files)
    {
        Files = files;
        foreach (var file in files)
        {
            _white.AddRange(file.White);
            foreach (var account in file.Accounts)
            {
                if (!_accounts.TryAdd(account.AccessKey, (account, file.Path))) Repeated.Add(account.AccessKey);
            }
        }
    }

    public IReadOnlyList<AclV1File> Files { get; }

    /// <summary>Accounts that are defined more than once.</summary>
    public List<string> Repeated { get; } = [];

    public string? PathOf(string accessKey) => _accounts.TryGetValue(accessKey, out var found) ? found.Path : null;

    /// <summary>Why the request is refused, or null.</summary>
    /// <param name="remote">The client's address; an IPv4 address is not mapped to IPv6.</param>
    public string? Refuse(RemotingCommand request, IPAddress remote) =>
        Identify(request.ExtFields[AclCredentials.AccessKeyField], remote, secretKey => IsSigned(request, secretKey), out var account)
            ?? (account is null ? null : RefuseResources(request, account));

    /// <summary>Why a request that doesn't come by remoting is refused, or null.</summary>
    /// <param name="accessKey">Null: it names no account.</param>
    /// <param name="remote">The client's address; an IPv4 address is not mapped to IPv6.</param>
    /// <param name="needs">What it touches: each takes one of its permissions.</param>
    public string? Refuse(string? accessKey, IPAddress remote, Func<string, bool> isSigned, IReadOnlyList<AclV1Requirement> needs) =>
        Identify(accessKey, remote, isSigned, out var account) ?? (account is null ? null : CheckRequirements(account, needs));

    /// <summary>Returns neither an account nor a reason when the client's address is on the allow list.</summary>
    private string? Identify(string? accessKey, IPAddress remote, Func<string, bool> isSigned, out AclV1Account? account)
    {
        account = null;
        foreach (var rule in _white)
        {
            if (rule.Matches(remote)) return null;
        }

        if (accessKey is null) return "No accessKey is configured";
        if (!_accounts.TryGetValue(accessKey, out var found)) return $"No acl config for {accessKey}";
        if (found.Account.White.Matches(remote)) return null;
        if (!isSigned(found.Account.SecretKey)) return $"Check signature failed for accessKey={accessKey}";
        account = found.Account;
        return null;
    }

    private static string? RefuseResources(RemotingCommand request, AclV1Account account)
    {
        List<AclV1Requirement> needs;
        try
        {
            needs = AclV1Requirements.Of(request);
        }
        catch (FastJsonException e)
        {
            return e.Message;
        }

        // Every account may write traces.
        if (needs.Contains(new AclV1Requirement(TopicNames.TraceTopic, IsGroup: false, AclV1Permission.Pub))) return null;
        if (!account.Admin && AclV1Requirements.Admin(request.Code))
            return $"Need admin permission for request code={request.Code}, but accessKey={account.AccessKey} is not";
        return CheckRequirements(account, needs);
    }

    private static string? CheckRequirements(AclV1Account account, IReadOnlyList<AclV1Requirement> needs)
    {
        if (account.Admin && account.Topics.Count == 0 && account.Groups.Count == 0) return null;
        foreach (var need in needs)
        {
            if (!Owned(account, need).Allow(need.Permission)) return $"No default permission for {need}";
        }

        return null;
    }

    private static AclV1Permission Owned(AclV1Account account, AclV1Requirement need)
    {
        if (!need.IsGroup) return account.Topics.TryGetValue(need.Name, out var topic) ? topic : account.DefaultTopic;
        if (account.Groups.TryGetValue(need.Name, out var group)) return group;
        return account.Topics.TryGetValue(TopicNames.Retry(need.Name), out var retry) ? retry : account.DefaultGroup;
    }

    public static bool IsSigned(RemotingCommand request, string secretKey)
    {
        if (request.ExtFields[AclCredentials.SignatureField] is not { } signature) return false;
        if (Equal(AclCredentials.Signature(request, secretKey), signature)) return true;
        return request.ExtFields[UniqueKeyQuery] is not null
            && Equal(AclCredentials.Signature(request, secretKey, UniqueKeyQuery), signature);
    }

    private static bool Equal(string expected, string actual) =>
        CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(expected), Encoding.UTF8.GetBytes(actual));
}
