using System.Collections.Immutable;
using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Broker.AclV2;

/// <summary>All users and policies at one moment. Never changes: each change makes another.</summary>
/// <remarks>
/// Sources, with their words: AuthenticationMetadataManagerImpl and AuthorizationMetadataManagerImpl of
/// https://github.com/apache/rocketmq/tree/rocketmq-all-5.3.3/auth
/// </remarks>
/// <param name="Policies">By the user's name; users without any aren't in it.</param>
internal sealed record AclV2Metadata(
    ImmutableSortedDictionary<string, AclV2User> Users,
    ImmutableSortedDictionary<string, AclV2Policies> Policies
)
{
    public static readonly AclV2Metadata Empty = new(
        ImmutableSortedDictionary.Create<string, AclV2User>(StringComparer.Ordinal),
        ImmutableSortedDictionary.Create<string, AclV2Policies>(StringComparer.Ordinal)
    );

    /// <exception cref="AclV2Exception">There is one of that name.</exception>
    public AclV2Metadata Create(AclV2User user) =>
        Users.ContainsKey(user.Name) ? throw new AclV2Exception("The user is existed") : this with { Users = Users.Add(user.Name, user) };

    /// <exception cref="AclV2Exception">There is none of that name.</exception>
    public AclV2Metadata Update(string name, UserInfo info) =>
        Users.TryGetValue(name, out var old)
            ? this with
            {
                Users = Users.SetItem(name, old.With(info)),
            }
            : throw new AclV2Exception("The user is not exist");

    /// <summary>The user's policies go too.</summary>
    public AclV2Metadata DeleteUser(string name) => new(Users.Remove(name), Policies.Remove(name));

    /// <exception cref="AclV2Exception">There is no such user, or something in the policies is wrong.</exception>
    public AclV2Metadata PutPolicies(string user, IReadOnlyList<PolicyInfo> policies)
    {
        var after = Policies.GetValueOrDefault(user, AclV2Policies.None).With(policies);
        return Users.ContainsKey(user)
            ? this with { Policies = Policies.SetItem(user, after) }
            : throw new AclV2Exception($"The subject of {AclInfo.UserPrefix}{user} is not exist.");
    }

    /// <param name="policyType">Custom when null.</param>
    /// <param name="resource">Null: all of the user's policies of both types.</param>
    /// <exception cref="AclV2Exception">There is no such user, or it has no policies.</exception>
    public AclV2Metadata DeletePolicies(string user, string? policyType, AclV2Resource? resource)
    {
        if (!Users.ContainsKey(user)) throw new AclV2Exception("The subject is not exist.");
        if (!Policies.TryGetValue(user, out var old)) throw new AclV2Exception("The acl is not exist.");
        var after = resource is { } one ? old.Without(policyType, one) : AclV2Policies.None;
        return this with { Policies = after.IsEmpty ? Policies.Remove(user) : Policies.SetItem(user, after) };
    }

    public byte[] Encode()
    {
        var json = FastJsonWriter.StartBody();
        json.StartArray("acls");
        foreach (var (user, policies) in Policies) json.Value(policies.Info(user));
        json.EndArray();
        json.StartArray("users");
        foreach (var user in Users.Values) json.Value(user.Info);
        json.EndArray();
        return json.EndBody();
    }

    /// <exception cref="FormatException">It isn't such a file.</exception>
    public static AclV2Metadata Decode(ReadOnlySpan<byte> file)
    {
        var root = FastJson.Parse(file);
        var read = Empty;
        try
        {
            foreach (var user in root["users"].Items) read = read.Create(AclV2User.From(UserInfo.Read(user)));
            foreach (var item in root["acls"].Items)
            {
                var acl = AclInfo.Read(item);
                read = read.PutPolicies(UserOf(acl.Subject) ?? throw new AclV2Exception("The subject type is null."), acl.Policies);
            }
        }
        catch (AclV2Exception e)
        {
            throw new FormatException(e.Message, e);
        }

        return read;
    }

    /// <summary>The name in <c>User:name</c>; null when it is another kind of subject, or none.</summary>
    public static string? UserOf(string? subject) =>
        subject?.StartsWith(AclInfo.UserPrefix, StringComparison.OrdinalIgnoreCase) is true ? subject[AclInfo.UserPrefix.Length..] : null;
}
