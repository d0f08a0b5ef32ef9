using System.Text.RegularExpressions;
using RocketAspire.Client;

namespace RocketAspire.Console.Cluster;

/// <param name="Reason">The English reason; pages translate it and append <paramref name="Subject"/>.</param>
/// <param name="Subject">The account or the resource; may be empty.</param>
/// <param name="Advice">What the user can do, in English.</param>
public sealed partial record AclRefusal(string Reason, string Subject, string Advice)
{
    public string Text => Subject.Length > 0 ? $"{Reason} {Subject}" : Reason;

    /// <summary>Returns null when the exception is no refusal by access control.</summary>
    public static AclRefusal? Of(Exception? e) => e switch
    {
        RocketMQResponseException { Code: ResponseCode.SystemError or ResponseCode.NoPermission, Remark: { } remark } => Of(remark),
        RocketMQPartialChangeException { Failed: [{ Reason: { } reason }, ..] } => Of(reason),
        TargetTestException { InnerException: { } reason } => Of(reason),
        _ => null,
    };

    /// <summary>Recognizes the messages of Apache's brokers 4.9 and 5.x, which RocketAspire's brokers also send.</summary>
    public static AclRefusal? Of(string remark)
    {
        if (
            remark.Contains("No accessKey is configured", StringComparison.Ordinal)
            || remark.Contains("username cannot be null", StringComparison.OrdinalIgnoreCase)
        )
        {
            return new(
                "brokers ask for an account, and this console has none",
                "",
                "enter an account in the cluster's connection, or start the console with --account FILE (lines accessKey: and secretKey:)"
            );
        }
        if (Unknown().Match(remark) is { Success: true } unknown)
            return new("brokers don't know the account", First(unknown), "check the access key, or add the account to their plain_acl.yml");
        if (UnknownUser().Match(remark) is { Success: true } user)
        {
            return new(
                "brokers don't know the user, or it is disabled:", First(user), "check the name, or use another super user to enable it");
        }
        if (Signature().Match(remark) is { Success: true } signature)
            return new("wrong secret key for account", First(signature), "check the secret key; letter case matters");
        if (NeedAdmin().Match(remark) is { Success: true } admin)
            return new("this needs an admin account, which this one is not:", First(admin), "give the console an account with admin: true");
        return Denied().Match(remark) is { Success: true } denied
            ? new("the account has no permission for", First(denied), "give the account the permission (PUB or SUB), or use an admin account")
            : null;
    }

    private static string First(Match match) =>
        match.Groups.Cast<Group>().Skip(1).FirstOrDefault(static group => group.Success)?.Value ?? "";

    [GeneratedRegex(@"No acl config for ([^\s,]+)|No PlainAccessResource for accessKey=([^\s,]+)", RegexOptions.IgnoreCase)]
    private static partial Regex Unknown();

    [GeneratedRegex(@"User:(\S+) is (?:not found|disabled)", RegexOptions.IgnoreCase)]
    private static partial Regex UnknownUser();

    [GeneratedRegex(@"Check signature failed(?: for accessKey=([^\s,]+))?|check signature failed", RegexOptions.IgnoreCase)]
    private static partial Regex Signature();

    [GeneratedRegex(@"Need admin permission.*accessKey=([^\s,]+)")]
    private static partial Regex NeedAdmin();

    [GeneratedRegex(@"No (?:default )?permission for ([^\s,]+)|has no permission to access ([^\s,]+)", RegexOptions.IgnoreCase)]
    private static partial Regex Denied();
}
