using System.Diagnostics;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Faults.Deliveries;

/// <summary>Asks a pulling consumer how far it is. By itself it reports that only every few seconds.</summary>
internal static class MemberProgress
{
    public static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(2);

    /// <summary>The first unfinished offset in each of its queues on one broker group; empty when it doesn't answer.</summary>
    public static async Task<Dictionary<int, long>> AskAsync(RemotingConnection member, string brokerName, string group, string topic)
    {
        var offsets = new Dictionary<int, long>();
        try
        {
            var fields = new GetConsumerStatusRequestHeader(topic, group, ClientAddr: null).ToExtFields();
            var request = RemotingCommand.CreateRequest(RequestCode.GetConsumerStatusFromClient, fields);
            var answer = await member.InvokeAsync(request, AnswerTimeout, CancellationToken.None).ConfigureAwait(false);
            if (answer.Code != ResponseCode.Success || answer.Body.IsEmpty) return offsets;
            foreach (var (queue, offset) in ConsumerStatusBody.Decode(answer.Body.Span).Own)
                if (queue.BrokerName == brokerName) offsets[queue.QueueId] = offset;
        }
        catch (Exception e) when (e is RemotingTimeoutException or RemotingSendException or FastJsonException)
        {
            // The caller uses what the broker knows.
        }

        return offsets;
    }

    /// <summary>Returns when the consumer has finished the message, or after the timeout.</summary>
    internal static async Task WaitUntilFinishedAsync(RemotingConnection member, string brokerName, OutgoingDelivery sent, TimeSpan timeout)
    {
        for (var started = Stopwatch.GetTimestamp(); member.IsOpen && Stopwatch.GetElapsedTime(started) < timeout;)
        {
            var offsets = await AskAsync(member, brokerName, sent.Group, sent.Record.Topic).ConfigureAwait(false);
            if (offsets.GetValueOrDefault(sent.Record.QueueId, -1) > sent.Record.QueueOffset) return;
            await Task.Delay(Pause).ConfigureAwait(false);
        }
    }
}
