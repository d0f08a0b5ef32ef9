using RocketAspire.Client.Common;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Operations;

/// <summary>The offsets between which a queue of one broker has messages.</summary>
internal sealed record QueueSpan(int Id, long First, long End)
{
    /// <summary>Returns the first queues of a topic, also those that the broker doesn't list.</summary>
    public static async Task<QueueSpan[]> ReadAsync(OperationContext call, string address, string topic, int count)
    {
        var listed = count > 1 ? await ListAsync(call, address, topic).ConfigureAwait(false) : null;
        var queues = (listed ?? []).Take(count).ToList();
        for (var id = queues.Count; id < count; id++)
        {
            var end = await call.Admin.GetMaxOffsetAsync(address, topic, id, call.Token).ConfigureAwait(false);
            var first = end > 0 ? await call.Admin.GetMinOffsetAsync(address, topic, id, call.Token).ConfigureAwait(false) : 0;
            queues.Add(new(id, Math.Max(0, first), Math.Max(0, end)));
        }

        return [.. queues];
    }

    /// <summary>Returns the queues that one request lists. Most brokers list only the write queues.</summary>
    /// <returns>Empty when the broker lacks the topic. Null when it refuses, or lists no queues from 0 on.</returns>
    public static async Task<List<QueueSpan>?> ListAsync(OperationContext call, string address, string topic)
    {
        var request = RemotingCommand.CreateRequest(RequestCode.GetTopicStatsInfo, new TopicRequestHeader(topic).ToExtFields());
        var answer = await call.Connection.AskAsync(address, request, call.Token).ConfigureAwait(false);
        if (answer.Code == ResponseCode.TopicNotExist) return [];
        if (answer.Code != ResponseCode.Success) return null;
        var queues = ResponseBody.Read(address, request.Code, answer, TopicStatsTable.Decode).Queues
            .Select(static one => new QueueSpan(one.Key.QueueId, one.Value.MinOffset, one.Value.MaxOffset))
            .OrderBy(static one => one.Id).ToList();
        return queues is [.., var last] && last.Id == queues.Count - 1 ? queues : null;
    }

    /// <summary>The number of messages from a position on.</summary>
    public long Behind(long? position) => Math.Max(0, End - Math.Max(First, position ?? 0));
}
