namespace RocketAspire.Broker.AclV1;

/// <summary>An account as the file has it, or as an admin call brings it.</summary>
internal sealed record AclV1AccountConfig
{
    public string? AccessKey { get; init; }

    public string? SecretKey { get; init; }

    public string? WhiteRemoteAddress { get; init; }

    public bool Admin { get; init; }

    public string? DefaultTopicPerm { get; init; }

    public string? DefaultGroupPerm { get; init; }

    public IReadOnlyList<string>? TopicPerms { get; init; }

    public IReadOnlyList<string>? GroupPerms { get; init; }
}

/// <summary>A validated account.</summary>
/// <remarks>Its construction throws <see cref="AclV1Exception"/> when something in the account is wrong.</remarks>
internal sealed class AclV1Account(AclV1AccountConfig config)
{
    // Apache requires more than 6 characters for both keys.
    private const int KeyMinLength = 6;

    public string AccessKey { get; } = KeysAreLongEnough(config)
        ? config.AccessKey!
        : throw new AclV1Exception(
            $"the accessKey and the secretKey of account {config.AccessKey ?? "(none)"} must both be longer than {KeyMinLength}");

    public string SecretKey { get; } = config.SecretKey!;

    public bool Admin { get; } = config.Admin;

    public AddressRule White { get; } = AddressRule.Parse(config.WhiteRemoteAddress);

    public AclV1Permission DefaultTopic { get; } = AclV1Permissions.Parse(config.DefaultTopicPerm);

    public AclV1Permission DefaultGroup { get; } = AclV1Permissions.Parse(config.DefaultGroupPerm);

    public IReadOnlyDictionary<string, AclV1Permission> Topics { get; } = Resources("topic", config.TopicPerms);

    public IReadOnlyDictionary<string, AclV1Permission> Groups { get; } = Resources("group", config.GroupPerms);

    public static bool KeysAreLongEnough(AclV1AccountConfig config) =>
        config.AccessKey is { Length: > KeyMinLength } && config.SecretKey is { Length: > KeyMinLength };

    private static Dictionary<string, AclV1Permission> Resources(string kind, IReadOnlyList<string>? list)
    {
        var resources = new Dictionary<string, AclV1Permission>(StringComparer.Ordinal);
        foreach (var text in list ?? [])
        {
            if (!AclV1Permissions.TrySplit(text, out var name, out var permission))
                throw new AclV1Exception($"Parse resource permission failed for {kind}:{text}");
            resources[name] = AclV1Permissions.Parse(permission);
        }

        return resources;
    }
}
