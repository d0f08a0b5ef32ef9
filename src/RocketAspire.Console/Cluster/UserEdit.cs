using RocketAspire.Client;
using RocketAspire.Operations;
using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Console.Cluster;

/// <summary>The content of the form for a user of ACL 2.0.</summary>
/// <param name="User">The user; without a password the user keeps the previous one.</param>
/// <param name="Custom">The new policies.</param>
/// <param name="Default">The new default policies, which apply when no custom policy matches.</param>
/// <param name="Before">The user when the form was opened; null for a new user.</param>
public sealed record UserEdit(UserInfo User, IReadOnlyList<PolicyEntryInfo> Custom, IReadOnlyList<PolicyEntryInfo> Default, UserRow? Before)
{
    /// <exception cref="RocketMQPartialChangeException">A broker refused one of the steps.</exception>
    internal async Task SaveAsync(OperationContext call)
    {
        RocketMQPartialChangeException? missed = null;
        foreach (var step in Steps(call))
        {
            try
            {
                await step.ApplyAsync().ConfigureAwait(false);
            }
            catch (RocketMQPartialChangeException e) when (e.Failed.All(static one => IsAway(one.Reason)))
            {
                // A later step may remove a permission, which must reach the nodes that run.
                missed ??= e;
            }
        }

        if (missed is not null) throw missed;
    }

    private static bool IsAway(Exception reason) => reason is RocketMQBrokerNotFoundException or not RocketMQException;

    /// <summary>Plans each step when the one before it has been applied.</summary>
    private IEnumerable<Task<PlannedChange>> Steps(OperationContext call)
    {
        var name = User.Username!;
        yield return AccountOps.SaveUserAsync(call, User, isNew: Before is null);
        PolicyInfo[] both = [new(AclInfo.Custom, Custom), new(AclInfo.Default, Default)];
        var policies = Array.FindAll(both, static one => one.Entries.Count > 0);
        // Adds new policies before it removes old ones, so that the user never lacks a right that both contain.
        if (policies.Length > 0)
            yield return AccountOps.PutPoliciesAsync(call, name, policies);
        else if (Before is { Custom.Count: > 0 } or { Default.Count: > 0 })
            yield return AccountOps.RevokeAsync(call, name, null);
        if (policies.Length == 0 || Before is null) yield break;
        foreach (var removed in RemovedResources(Before.Custom, Custom))
            yield return AccountOps.RevokeAsync(call, name, removed);
        foreach (var removed in RemovedResources(Before.Default, Default))
            yield return AccountOps.RevokeAsync(call, name, removed, AclInfo.Default);
    }

    private static IEnumerable<string> RemovedResources(IEnumerable<PolicyEntryInfo> before, IEnumerable<PolicyEntryInfo> after) =>
        before
            .Select(static entry => entry.Resource!)
            .Except(after.Select(static entry => entry.Resource!), StringComparer.OrdinalIgnoreCase);
}
