namespace RocketAspire.Broker.AclV2;

internal sealed record AclV2User(string Name, string Password, bool IsSuper = false, bool IsDisabled = false)
{
    /// <summary>The form in which it is stored and sent to tools.</summary>
    public UserInfo Info =>
        new(Name, Password, IsSuper ? UserInfo.Super : UserInfo.Normal, IsDisabled ? UserInfo.Disable : UserInfo.Enable);

    /// <summary>A new one: normal and enabled unless it says otherwise.</summary>
    /// <exception cref="AclV2Exception">It has no name or no password.</exception>
    public static AclV2User From(UserInfo info)
    {
        if (string.IsNullOrWhiteSpace(info.Username)) throw new AclV2Exception("username can not be blank");
        if (string.IsNullOrWhiteSpace(info.Password)) throw new AclV2Exception("password can not be blank");
        return new(info.Username, info.Password, Is(info.UserType, UserInfo.Super), Is(info.UserStatus, UserInfo.Disable));
    }

    /// <summary>With what <paramref name="info"/> says; what it doesn't say, or says in unknown words, stays.</summary>
    public AclV2User With(UserInfo info) => this with
    {
        Password = string.IsNullOrWhiteSpace(info.Password) ? Password : info.Password,
        IsSuper = Is(info.UserType, UserInfo.Super) || (IsSuper && !Is(info.UserType, UserInfo.Normal)),
        IsDisabled = Is(info.UserStatus, UserInfo.Disable) || (IsDisabled && !Is(info.UserStatus, UserInfo.Enable)),
    };

    /// <summary>Without the password, which has no place in a log.</summary>
    public override string ToString() => $"user {Name}";

    public static bool Is(string? text, string value) => value.Equals(text, StringComparison.OrdinalIgnoreCase);
}
