using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Tool.Tests.Deployments;

/// <summary>The offsets, topics and groups of one stub broker. Each offset is of queue 0. The broker copies nothing by itself.</summary>
internal sealed class StubTables
{
    public ConcurrentDictionary<(string Topic, string Group), long> Offsets { get; } = [];

    /// <summary>The number of queues, by topic.</summary>
    public ConcurrentDictionary<string, int> Topics { get; } = new() { ["Orders"] = 4 };

    /// <summary>The number of retries, by group.</summary>
    public ConcurrentDictionary<string, int> Groups { get; } = new() { ["Billing"] = 16, ["Audit"] = 16 };

    /// <summary>Runs before it stores an offset. A text refuses the request.</summary>
    public Func<string?> Writing { get; set; } = static () => null;

    /// <summary>Runs before it tells its offsets. A text refuses the request.</summary>
    public Func<string?> Reading { get; set; } = static () => null;

    public IEnumerable<(int Code, Func<RemotingCommand, RemotingCommand?> Answer)> Requests =>
    [
        (RequestCode.GetAllTopicConfig,
            request => Table(request, "topicConfigTable", Topics.Select(one => $"\"{one.Key}\":{{\"readQueueNums\":{one.Value}}}"))),
        (RequestCode.GetAllSubscriptiongroupConfig,
            request => Table(request, "subscriptionGroupTable", Groups.Select(one => $"\"{one.Key}\":{{\"retryMaxTimes\":{one.Value}}}"))),
        (RequestCode.GetAllConsumerOffset, ReadOffsets),
        (RequestCode.UpdateConsumerOffset, WriteOffset),
    ];

    private static RemotingCommand Table(RemotingCommand request, string name, IEnumerable<string> entries) =>
        request.CreateResponse(ResponseCode.Success, body: Encoding.UTF8.GetBytes($"{{\"{name}\":{{{string.Join(',', entries)}}}}}"));

    private RemotingCommand ReadOffsets(RemotingCommand request)
    {
        if (Reading() is { } refusal) return request.CreateResponse(ResponseCode.SystemError, refusal);
        var table = Offsets.ToDictionary(static one => one.Key, static one => new SortedDictionary<int, long> { [0] = one.Value });
        return request.CreateResponse(ResponseCode.Success, body: ConsumerOffsets.Encode(table));
    }

    private RemotingCommand WriteOffset(RemotingCommand request)
    {
        if (Writing() is { } refusal) return request.CreateResponse(ResponseCode.SystemError, refusal);
        var fields = request.ExtFields;
        Offsets[(fields["topic"]!, fields["consumerGroup"]!)] = long.Parse(fields["commitOffset"]!, CultureInfo.InvariantCulture);
        return request.CreateResponse(ResponseCode.Success);
    }
}
