using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Proxy.Clients;
using RocketAspire.Proxy.Cluster;
using RocketAspire.Proxy.V2;
using RocketAspire.Remoting;

namespace RocketAspire.Proxy.Calls;

/// <summary>
/// SyncLiteSubscription: a client reports its lite topics. The proxy sends them to every broker of the parent topic, and repeats them every
/// few seconds because a restarted broker has forgotten them.
/// </summary>
internal sealed class SyncLiteSubscriptionCall(ClusterKnowledge cluster, ClientTable clients)
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    public async Task<SyncLiteSubscriptionResponse> AnswerAsync(CallContext call, SyncLiteSubscriptionRequest request)
    {
        if ((Checks.Topic(request.Topic) ?? Checks.Group(request.Group)) is { } wrong) return new() { Status = wrong };
        foreach (var liteTopic in request.LiteTopicSet)
            if (Checks.LiteTopic(liteTopic) is { } wrongName) return new() { Status = wrongName };
        if (clients.Find(call.ClientId) is not { } session) return new() { Status = PresenceCalls.NoSettings };
        var quota = GroupAttributes.LiteQuotaOf(await cluster.GroupAsync(request.Group.Name, call.Ended).ConfigureAwait(false));
        using var turn = await SemaphoreTurn.TakeAsync(session.Lite.Turn, call.Ended).ConfigureAwait(false);
        var wanted = Change(session.Lite.LiteTopics, request);
        if (quota >= 0 && wanted.Count > quota && wanted.Count > session.Lite.LiteTopics.Count)
            return new() { Status = Statuses.Of(Code.LiteSubscriptionQuotaExceeded, $"a client may have {quota} lite subscriptions") };
        var status = await TellAsync(Describe(call.ClientId, request), call.Ended).ConfigureAwait(false);
        if (status.Code != Code.Ok) return new() { Status = status };
        (session.Lite.Group, session.Lite.Topic, session.Lite.IsSynced) = (request.Group.Name, request.Topic.Name, true);
        session.Lite.LiteTopics.Clear();
        session.Lite.LiteTopics.UnionWith(wanted);
        return new() { Status = status };
    }

    public async Task RepeatAsync(CancellationToken cancellationToken)
    {
        foreach (var client in clients.All().Where(static client => client.Lite.IsSynced))
        {
            using var turn = await SemaphoreTurn.TakeAsync(client.Lite.Turn, cancellationToken).ConfigureAwait(false);
            await TryTellAsync(client, LiteAction.CompleteAdd, [.. client.Lite.LiteTopics], cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>A client that goes has no subscriptions any more.</summary>
    public Task EndAsync(ClientSession client, CancellationToken cancellationToken) =>
        client.Lite.IsSynced ? TryTellAsync(client, LiteAction.CompleteRemove, [], cancellationToken) : Task.CompletedTask;

    private async Task TryTellAsync(ClientSession client, LiteAction action, string[] liteTopics, CancellationToken cancellationToken)
    {
        try
        {
            var change = new LiteSubscriptionChange(action, client.ClientId, client.Lite.Group, client.Lite.Topic, liteTopics);
            await TellAsync(change, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (ClusterFailure.Matches(e))
        {
            // The next repetition sends the subscriptions, and brokers forget a client that is silent.
        }
    }

    private static HashSet<string> Change(HashSet<string> known, SyncLiteSubscriptionRequest request)
    {
        var wanted = new HashSet<string>(
            request.Action is LiteSubscriptionAction.PartialAdd or LiteSubscriptionAction.PartialRemove ? known : [],
            StringComparer.Ordinal
        );
        if (request.Action is LiteSubscriptionAction.PartialAdd or LiteSubscriptionAction.CompleteAdd)
            wanted.UnionWith(request.LiteTopicSet);
        else
            wanted.ExceptWith(request.LiteTopicSet);
        return wanted;
    }

    private static LiteSubscriptionChange Describe(string clientId, SyncLiteSubscriptionRequest request) => new(
        (LiteAction)(int)request.Action,
        clientId,
        request.Group.Name,
        request.Topic.Name,
        request.LiteTopicSet,
        request.OffsetOption is { } option ? StartOf(option) : null,
        request.Version);

    private static LiteStart? StartOf(OffsetOption option) => option.OffsetTypeCase switch
    {
        OffsetOption.OffsetTypeOneofCase.Policy => new(LiteStartKind.Policy, (long)option.Policy),
        OffsetOption.OffsetTypeOneofCase.Offset => new(LiteStartKind.Offset, option.Offset),
        OffsetOption.OffsetTypeOneofCase.TailN => new(LiteStartKind.TailN, option.TailN),
        OffsetOption.OffsetTypeOneofCase.Timestamp => new(LiteStartKind.Timestamp, option.Timestamp),
        _ => null,
    };

    /// <summary>
    /// Sends the change to all brokers of the topic. An unreachable broker gets it later, and a refusal becomes the result.
    /// </summary>
    private async Task<Status> TellAsync(LiteSubscriptionChange change, CancellationToken cancellationToken)
    {
        var route = await cluster.RouteAsync(change.Topic, cancellationToken).ConfigureAwait(false);
        var body = new LiteSubscriptionsBody([change]).Encode();
        var answers = await Task.WhenAll(route.ReadBrokers.Select(AskAsync)).ConfigureAwait(false);
        return Array.Find(answers, static answer => answer is not null && answer.Code != ResponseCode.Success) is { } refusal
            ? Statuses.Of(refusal.Code, refusal.Remark)
            : Array.TrueForAll(answers, static answer => answer is null)
                ? Statuses.Of(Code.InternalServerError, $"no broker of {change.Topic} could be reached")
            : Statuses.Ok;

        async Task<RemotingCommand?> AskAsync(QueueTarget broker)
        {
            try
            {
                var request = RemotingCommand.CreateRequest(RequestCode.LiteSubscriptionCtl, body: body);
                return await cluster.AskAsync(broker.Address, request, cancellationToken).ConfigureAwait(false);
            }
            catch (Exception e) when (ClusterFailure.Matches(e))
            {
                return null;
            }
        }
    }
}
