using RocketAspire.Client.Common;

namespace RocketAspire.Tool.Operations;

internal static class ControllerLookup
{
    /// <summary>What each operation with controllers takes.</summary>
    public static readonly Input<IReadOnlyList<string>?> Addresses = Inputs.Addresses(
        "controllers", "addresses of controllers, ip:port;ip:port; by default those that the cluster's settings name");

    public static async Task<IReadOnlyList<string>> AllAsync(OperationCall call)
    {
        if (call.Get(Addresses) is { } given) return given;
        var found = await call.Admin.Controllers.FindAsync(call.Token);
        return found.Count > 0
            ? found
            : throw ToolException.NotFound("this cluster's settings name no controller; if it has one, give its address with "
                + "--controllers");
    }

    /// <summary>Asks all controllers at once, so that silent ones cost no time while another answers.</summary>
    public static async Task<string> LeaderAsync(OperationCall call)
    {
        var addresses = await AllAsync(call);
        var (failure, isAnyUp) = ((Exception?)null, false);
        await foreach (var answer in Task.WhenEach(addresses.Select(one => call.Admin.Controllers.GetStatusAsync(one, call.Token))))
        {
            try
            {
                if ((await answer).LeaderAddress is { } leader) return leader;
                isAnyUp = true;
            }
            catch (Exception e) when (Failures.IsCluster(e))
            {
                failure ??= e;
            }
        }

        // A silent controller is the cause only when no other one has answered.
        throw (isAnyUp ? null : failure)
            ?? new ToolException(ToolExit.Failed, "the controllers have no leader; start more of them: see rocketmq controller list");
    }
}
