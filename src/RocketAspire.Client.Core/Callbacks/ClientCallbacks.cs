using Microsoft.Extensions.Logging;
using RocketAspire.Remoting;

namespace RocketAspire.Client.Callbacks;

internal static class ClientCallbacks
{
    public static IReadOnlyList<IRequestProcessor> Create(ClientGroups groups, PendingReplies replies, ILogger logger) =>
    [
        new CheckTransactionStateProcessor(groups, logger),
        new NotifyConsumerIdsChangedProcessor(groups),
        new NotifyUnsubscribeLiteProcessor(groups),
        new ResetConsumerClientOffsetProcessor(groups),
        new GetConsumerStatusFromClientProcessor(groups),
        new GetConsumerRunningInfoProcessor(groups),
        new ConsumeMessageDirectlyProcessor(groups),
        new PushReplyMessageToClientProcessor(replies, logger),
    ];
}
