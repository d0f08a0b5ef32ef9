using System.Text.Json;
using RocketAspire.Broker.AclV1;
using RocketAspire.Broker.AclV2;
using RocketAspire.Broker.Settings;
using RocketAspire.Protocol.Config;
using RocketAspire.Proxy;
using RocketAspire.Proxy.Access;

namespace RocketAspire.Server;

/// <summary>The accounts that a proxy accepts, and the account that it uses towards brokers.</summary>
internal static class ProxyAccounts
{
    private const string AccessKeyVariable = "ROCKETMQ_ACCESS_KEY";
    private const string SecretKeyVariable = "ROCKETMQ_SECRET_KEY";
    private const string Authentication = "authenticationEnabled";

    /// <summary>
    /// Where <c>plain_acl.yml</c> lies: the file that <c>--acl</c> names, or, where <c>enableACL</c> is on, what a broker beside that
    /// settings file would read. Null: clients need no account.
    /// </summary>
    /// <exception cref="CommandException">The file is needed, and its place isn't known.</exception>
    public static AclOptions? Locate(CommandLine line, ProxyConfigFile config)
    {
        var isOn = config.Flag("enableACL") == true;
        if (line.AclFile is not { } file)
        {
            return !isOn
                ? null
                : AclOptions.Locate(PropertiesFile.Empty, line.ProxyConfigFile, Environment.GetEnvironmentVariable)
                    ?? throw config.Wrong("enableACL", "where conf/plain_acl.yml lies isn't known: set ROCKETMQ_HOME");
        }
        file = Path.GetFullPath(file);
        if (!File.Exists(file)) throw new CommandException($"proxy: --acl: there is no file {file}");
        var folder = Path.GetDirectoryName(file)!;
        return new AclOptions(file, Path.Combine(folder, "acl"));
    }

    /// <summary>With the users and policies that brokers keep (ACL 2.0), where the settings or <c>--users</c> say so.</summary>
    /// <param name="options">With the proxy's own account.</param>
    /// <exception cref="CommandException">The proxy can't ask for them, or is told to use accounts of a file too.</exception>
    public static ProxyOptions WithUsers(ProxyOptions options, CommandLine line, ProxyConfigFile config)
    {
        var (authentication, authorization) = (
            config.Flag(Authentication) == true || line.Users,
            config.Flag("authorizationEnabled") == true || line.Users
        );
        if (!authentication && !authorization) return options;
        if (options.Credentials is null)
        {
            throw config.Wrong(
                Authentication,
                "brokers tell their users to a super user only: name one in innerClientAuthenticationCredentials"
            );
        }
        if (line.AclFile is not null || config.Flag("enableACL") == true)
            throw config.Wrong(Authentication, "users that brokers keep (ACL 2.0) and accounts of a plain_acl.yml don't go together");
        return options with
        {
            AccessOfCluster = admin => new BrokerUserRules(
                new AclV2RemoteUsers(name => admin.Users.FindAsync(name), authentication, authorization, options.Time)
                {
                    MaxAge = options.MetadataMaxAge,
                }
            ),
        };
    }

    /// <summary>
    /// The proxy's own account: of the settings, of the environment, or of <c>tools.yml</c> beside the rules. Null: it doesn't sign.
    /// </summary>
    /// <exception cref="CommandException">It can't be read.</exception>
    public static AclCredentials? Own(ProxyConfigFile config, AclOptions? located)
    {
        if (config.Text("innerClientAuthenticationCredentials") is { } inner) return Parse(config, inner);
        var (accessKey, secretKey) = (
            Environment.GetEnvironmentVariable(AccessKeyVariable),
            Environment.GetEnvironmentVariable(SecretKeyVariable)
        );
        if (!string.IsNullOrWhiteSpace(accessKey) && !string.IsNullOrWhiteSpace(secretKey)) return new AclCredentials(accessKey, secretKey);
        try
        {
            return (located ?? AclOptions.Locate(PropertiesFile.Empty, config.Path, Environment.GetEnvironmentVariable))?.ReadTools();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CommandException($"proxy: {ToolsFile.Name}: {e.Message}");
        }
    }

    public static IEnumerable<(string Name, bool IsGroup, bool Publish, bool Subscribe)> NeedsOf(AccessRequest request) =>
        request.Needs.Select(static need => (need.Name, need.IsGroup, need.Publish, need.Subscribe));

    /// <summary><c>{"accessKey":"…","secretKey":"…"}</c>, as text or as it is.</summary>
    private static AclCredentials Parse(ProxyConfigFile config, string text)
    {
        try
        {
            using var document = JsonDocument.Parse(text);
            if (Member(document, "accessKey") is { } accessKey && Member(document, "secretKey") is { } secretKey)
                return new AclCredentials(accessKey, secretKey, Member(document, "securityToken"));
        }
        catch (JsonException)
        {
            // Reported below.
        }

        throw config.Wrong("innerClientAuthenticationCredentials", "must be an object with accessKey and secretKey");
    }

    private static string? Member(JsonDocument document, string name) =>
        document.RootElement is { ValueKind: JsonValueKind.Object } root
        && root.TryGetProperty(name, out var value)
        && value.ValueKind == JsonValueKind.String
        && value.GetString() is { Length: > 0 } text
            ? text
            : null;
}

internal sealed class PlainAccessRules(AclV1Accounts accounts) : IAccessRules
{
    public ValueTask<string?> RefuseAsync(AccessRequest request, CancellationToken cancellationToken) =>
        new(accounts.Refuse(request.AccessKey, request.Remote, request.Signature, request.Signed, ProxyAccounts.NeedsOf(request)));
}

internal sealed class BrokerUserRules(AclV2RemoteUsers users) : IAccessRules
{
    public ValueTask<string?> RefuseAsync(AccessRequest request, CancellationToken cancellationToken) =>
        users.RefuseAsync(request.AccessKey, request.Remote, request.Signature, request.Signed, ProxyAccounts.NeedsOf(request));
}
