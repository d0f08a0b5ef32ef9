using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Client;

/// <summary>A user of ACL 2.0 as requests and answers carry it (3001 to 3005). What is null is left as it is by an update.</summary>
/// <param name="Username">What requests name as their AccessKey.</param>
/// <param name="Password">What they are signed with. Apache's brokers tell it, and so do ours: <c>copyUser</c> needs it.</param>
/// <param name="UserType"><c>Super</c> may do everything; <c>Normal</c> what policies allow.</param>
/// <param name="UserStatus"><c>enable</c> or <c>disable</c>.</param>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/remoting/src/main/java/org/apache/rocketmq/remoting/protocol/body/UserInfo.java
/// </remarks>
public sealed record UserInfo(string? Username, string? Password = null, string? UserType = null, string? UserStatus = null)
    : IFastJsonObject
{
    public const string Super = "Super";
    public const string Normal = "Normal";
    public const string Enable = "enable";
    public const string Disable = "disable";

    internal byte[] Encode() => FastJsonWriter.Encode(this);

    internal static byte[] EncodeList(IEnumerable<UserInfo> users) => FastJsonWriter.Encode(users);

    void IFastJsonObject.WriteProperties(FastJsonWriter json)
    {
        json.Property("password", Password);
        json.Property("userStatus", UserStatus);
        json.Property("userType", UserType);
        json.Property("username", Username);
    }

    internal static UserInfo Decode(ReadOnlySpan<byte> body) => Read(FastJson.Parse(body));

    /// <summary>An empty body is an empty list.</summary>
    internal static List<UserInfo> DecodeList(ReadOnlySpan<byte> body) => body.IsEmpty ? [] : FastJson.Parse(body).AsList(Read);

    internal static UserInfo Read(FastJsonElement user) =>
        new(user["username"].AsString(), user["password"].AsString(), user["userType"].AsString(), user["userStatus"].AsString());

    /// <summary>Without the password, which has no place in a log.</summary>
    public override string ToString() => $"user {Username}";
}
