namespace RocketAspire.Broker.AclV1;

/// <remarks>
/// Source: https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/acl/src/main/java/org/apache/rocketmq/acl/common/Permission.java
/// </remarks>
[Flags]
internal enum AclV1Permission : byte
{
    Deny = 1,
    Pub = 4,
    Sub = 8,
}

internal static class AclV1Permissions
{
    /// <summary>A missing or unknown permission means DENY.</summary>
    public static AclV1Permission Parse(string? text) => text?.Trim() switch
    {
        "PUB" => AclV1Permission.Pub,
        "SUB" => AclV1Permission.Sub,
        "PUB|SUB" or "SUB|PUB" => AclV1Permission.Pub | AclV1Permission.Sub,
        _ => AclV1Permission.Deny,
    };

    public static string Text(this AclV1Permission permission) => permission switch
    {
        AclV1Permission.Pub => "PUB",
        AclV1Permission.Sub => "SUB",
        AclV1Permission.Pub | AclV1Permission.Sub => "PUB|SUB",
        _ => "DENY",
    };

    public static bool Allow(this AclV1Permission owned, AclV1Permission needed) =>
        (owned & AclV1Permission.Deny) == 0 && (owned & needed) != 0;

    /// <summary>Splits <c>name=PUB|SUB</c>; false when it has not two parts.</summary>
    public static bool TrySplit(string text, out string name, out string permission)
    {
        var items = text.Split('=', StringSplitOptions.RemoveEmptyEntries);
        (name, permission) = items.Length == 2 ? (items[0].Trim(), items[1].Trim()) : ("", "");
        return items.Length == 2;
    }

    /// <summary>What is wrong with permissions that come in by an admin call, in Apache's words; null when nothing is.</summary>
    public static string? Problem(IEnumerable<string>? resources)
    {
        foreach (var resource in resources ?? [])
        {
            if (!TrySplit(resource, out _, out var permission))
                return $"Parse Resource format error for {resource}.\nThe expected resource format is 'Res=Perm'. For example: topicA=SUB";
            if (permission != "DENY" && Parse(permission) == AclV1Permission.Deny)
            {
                return $"Parse resource permission error for {resource}.\nThe expected permissions are 'SUB' or 'PUB' or 'SUB|PUB' or "
                    + $"'PUB|SUB'.";
            }
        }

        return null;
    }
}
