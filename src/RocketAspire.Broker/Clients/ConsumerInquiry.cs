using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Clients;

/// <summary>Asks a consumer what it subscribes to and which queues it has, as tools do (GET_CONSUMER_RUNNING_INFO, 307).</summary>
internal static class ConsumerInquiry
{
    /// <summary>Returns null when the consumer can't answer or doesn't answer in time.</summary>
    /// <param name="clientId">Empty when it isn't known: Java's clients don't look at it.</param>
    public static async Task<ConsumerRunningInfo?> AskAsync(RemotingConnection connection, string group, string clientId, TimeSpan timeout)
    {
        try
        {
            return await DemandAsync(connection, group, clientId, timeout).ConfigureAwait(false);
        }
        catch (RemotingTimeoutException)
        {
            return null;
        }
    }

    /// <summary>As <see cref="AskAsync"/>, but returns null only when the consumer answers that it can't.</summary>
    /// <exception cref="RemotingTimeoutException">No answer came in time.</exception>
    public static async Task<ConsumerRunningInfo?> DemandAsync(
        RemotingConnection connection,
        string group,
        string clientId,
        TimeSpan timeout
    )
    {
        try
        {
            var request = RemotingCommand.CreateRequest(
                RequestCode.GetConsumerRunningInfo,
                new GetConsumerRunningInfoRequestHeader(group, clientId).ToExtFields()
            );
            var response = await connection.InvokeAsync(request, timeout, connection.ConnectionClosed).ConfigureAwait(false);
            return response.Code == ResponseCode.Success ? ConsumerRunningInfo.Decode(response.Body.Span) : null;
        }
        catch (Exception e) when (e is RemotingSendException or OperationCanceledException or FormatException)
        {
            return null;
        }
    }
}
