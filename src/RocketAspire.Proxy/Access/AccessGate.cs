using Google.Protobuf;
using Microsoft.Extensions.Logging;
using RocketAspire.Proxy.Cluster;
using RocketAspire.Proxy.V2;

namespace RocketAspire.Proxy.Access;

internal sealed class AccessGate(IAccessRules? rules, ILogger logger)
{
    /// <summary>Answers UNAUTHORIZED both for a wrong account and for a missing permission, as Apache's proxy does.</summary>
    public async ValueTask<Status?> RefuseAsync(CallContext call, IMessage request)
    {
        if (rules is null) return null;
        if (CallSignature.Parse(call.Authorization, call.DateTime, out var problem) is not { } signature)
            return Statuses.Of(Code.Unauthorized, problem);
        try
        {
            var reason = await rules
                .RefuseAsync(
                    new(call.Remote, signature.AccessKey, signature.Signature, signature.Signed, CallRequirements.Of(request)),
                    call.Ended
                )
                .ConfigureAwait(false);
            return reason is null ? null : Statuses.Of(Code.Unauthorized, reason);
        }
        catch (Exception e) when (ClusterFailure.Matches(e))
        {
            Log.AccountsUnknown(logger, e.Message.ReplaceLineEndings(" "));
            return Statuses.Of(Code.InternalServerError, "accounts can't be looked up: " + e.Message.ReplaceLineEndings(" "));
        }
    }

    /// <summary>Leaves only the topics to which the producer may send.</summary>
    /// <returns>False when the account itself is refused or can't be looked up; the topics are then unchanged.</returns>
    public async Task<bool> RemoveForbiddenTopicsAsync(CallContext call, Publishing publishing)
    {
        if (await RefuseAsync(call, new TelemetryCommand()).ConfigureAwait(false) is not null) return false;
        List<Resource> forbidden = [];
        foreach (var topic in publishing.Topics.Distinct())
        {
            var alone = new TelemetryCommand { Settings = new() { Publishing = new() { Topics = { topic } } } };
            if (await RefuseAsync(call, alone).ConfigureAwait(false) is not { } refused) continue;
            if (refused.Code != Code.Unauthorized) return false;
            forbidden.Add(topic);
        }

        Resource[] allowed = [.. publishing.Topics.Except(forbidden)];
        publishing.Topics.Clear();
        publishing.Topics.Add(allowed);
        var names = string.Join(", ", forbidden.Select(static topic => topic.Name));
        Log.ForbiddenTopics(logger, call.ClientId, names);
        return true;
    }
}
