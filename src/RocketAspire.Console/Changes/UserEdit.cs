using RocketAspire.Client;
using RocketAspire.Console.Cluster;
using RocketAspire.Operations;

namespace RocketAspire.Console.Changes;

/// <param name="Opened">The user when the form was opened; null for a new user.</param>
/// <param name="Password">Null keeps the previous one.</param>
public sealed record UserEdit(UserRow? Opened, UserRow Wanted, string? Password = null)
{
    /// <summary>The members of the user that the form has changed; the others are null.</summary>
    internal UserInfo Settings
    {
        get
        {
            var type = Wanted.IsSuper ? UserInfo.Super : UserInfo.Normal;
            var status = Wanted.IsDisabled ? UserInfo.Disable : UserInfo.Enable;
            var (keepsType, keepsStatus) = (Wanted.IsSuper == Opened?.IsSuper, Wanted.IsDisabled == Opened?.IsDisabled);
            return new(Wanted.Name, Password, keepsType ? null : type, keepsStatus ? null : status);
        }
    }

    internal bool ChangesSettings => Settings is not { Password: null, UserType: null, UserStatus: null };

    internal bool IsEmpty => !ChangesSettings && Custom.IsEmpty && Default.IsEmpty;

    internal PolicyEdit Custom => new(AclInfo.Custom, Opened?.Custom ?? [], Wanted.Custom);

    internal PolicyEdit Default => new(AclInfo.Default, Opened?.Default ?? [], Wanted.Default);

    /// <summary>Returns the edit that writes all settings of a user, and removes the policies that only some brokers have.</summary>
    internal static UserEdit Aligning(UserRow wanted, IEnumerable<BrokerUsers> brokers)
    {
        var copies = brokers.SelectMany(static one => one.Users).Where(one => one.Info.Username == wanted.Name).ToList();
        var opposite = wanted with
        {
            IsSuper = !wanted.IsSuper,
            IsDisabled = !wanted.IsDisabled,
            Custom = new PolicyEdit(AclInfo.Custom, [.. copies.SelectMany(static one => one.Custom)], wanted.Custom).Removed,
            Default = new PolicyEdit(AclInfo.Default, [.. copies.SelectMany(static one => one.Default)], wanted.Default).Removed,
        };
        return new(opposite, wanted);
    }

    /// <summary>Returns a user with only the form's changes.</summary>
    internal UserRow ApplyTo(UserRow user) => user with
    {
        IsSuper = Settings.UserType is null ? user.IsSuper : Wanted.IsSuper,
        IsDisabled = Settings.UserStatus is null ? user.IsDisabled : Wanted.IsDisabled,
        Custom = Custom.ApplyTo(user.Custom),
        Default = Default.ApplyTo(user.Default),
    };
}

internal sealed record PolicyEdit(string Type, IReadOnlyList<PolicyEntryInfo> Opened, IReadOnlyList<PolicyEntryInfo> Wanted)
{
    /// <summary>The policies that are new or changed.</summary>
    public List<PolicyEntryInfo> Put => [.. Wanted.Where(rule => !Opened.Any(old => AccountRules.AreSame(old, rule)))];

    public List<PolicyEntryInfo> Removed => [.. Opened.Where(old => !HasResource(Wanted, old))];

    public bool IsEmpty => Put.Count == 0 && Removed.Count == 0;

    /// <summary>A resource that has several lines; brokers would keep only the last.</summary>
    public string? Repeated => Wanted.Where((rule, index) => HasResource(Wanted.Take(index), rule)).FirstOrDefault()?.Resource;

    public List<PolicyEntryInfo> ApplyTo(IEnumerable<PolicyEntryInfo> rules)
    {
        List<PolicyEntryInfo> replaced = [.. Put, .. Removed];
        return [.. rules.Where(rule => !HasResource(replaced, rule)), .. Put];
    }

    private static bool HasResource(IEnumerable<PolicyEntryInfo> rules, PolicyEntryInfo rule) =>
        rules.Any(one => AccountRules.IsSameResource(one.Resource, rule.Resource));
}
