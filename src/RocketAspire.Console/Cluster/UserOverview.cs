using RocketAspire.Client;
using RocketAspire.Operations;

namespace RocketAspire.Console.Cluster;

/// <summary>A user of ACL 2.0, combined from all brokers and without the password.</summary>
/// <param name="Custom">The policies on the first broker that has the user.</param>
/// <param name="Default">The default policies, which apply when no custom policy matches.</param>
/// <param name="On">The addresses of the brokers that have the user.</param>
/// <param name="Differs">Whether the user differs between brokers or some lack it.</param>
public sealed record UserRow(
    string Name,
    bool IsSuper,
    bool IsDisabled,
    IReadOnlyList<PolicyEntryInfo> Custom,
    IReadOnlyList<PolicyEntryInfo> Default,
    IReadOnlyList<string> On,
    bool Differs = false
);

internal sealed record BrokerUsers(string Address, IReadOnlyList<BrokerUser> Users)
{
    public static IReadOnlyList<UserRow> Rows(IReadOnlyCollection<BrokerUsers> brokers) =>
        [
            .. from broker in brokers.OrderBy(static one => one.Address, StringComparer.Ordinal)
               from user in broker.Users
               orderby user.Info.Username
               group (broker.Address, User: user) by user.Info.Username ?? "" into same
               let first = same.First().User
               select new UserRow(
                   same.Key, first.IsSuper, first.IsDisabled, first.Custom, first.Default, [.. same.Select(static row => row.Address)],
                   same.Count() < brokers.Count || same.DistinctBy(static row => Text(row.User)).Count() > 1),
        ];

    private static string Text(BrokerUser user) =>
        $"{user.Info.Password} {user.Info.UserType} {user.Info.UserStatus} {Text(user.Custom)} / {Text(user.Default)}";

    private static string Text(IEnumerable<PolicyEntryInfo> entries) => string.Join(' ', entries.Select(PolicyLine.Text).Order());
}
