using System.Collections.Concurrent;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;
using static RocketAspire.Client.Tests.Popping.PopSetup;

namespace RocketAspire.Client.Tests.Popping;

public sealed class BatchedAcknowledgementTests
{
    private const int Messages = 640;
    private const int V5_1_2 = 437;
    private const int V5_1_3 = 439;

    [Theory]
    [InlineData(null, true)]
    [InlineData(V5_1_3, true)]
    [InlineData(V5_1_2, false)]
    public async Task A_release_with_batches_gets_each_acknowledgement_once_in_fewer_requests(int? version, bool hasBatches)
    {
        var taken = await ConsumeAsync(version, refusal: null);

        Assert.Equal(Messages, taken.Sum(static request => PlacesOf(request).Count()));
        Assert.InRange(taken.Count, hasBatches ? 1 : Messages, hasBatches ? Messages * 3 / 4 : Messages);
        var batches = taken.Where(static request => request.Code == RequestCode.BatchAckMessage);
        if (version is not null) Assert.All(batches, static batch => Assert.Single(BatchAckBody.Decode(batch.Body.Span).Acks));
    }

    [Theory]
    [InlineData(ResponseCode.SystemBusy)]
    [InlineData(ResponseCode.NoPermission)]
    [InlineData(ResponseCode.RequestCodeNotSupported)]
    public async Task The_acknowledgements_of_a_refused_batch_are_repeated_alone(int refusal) =>
        Assert.Equal(Messages, (await ConsumeAsync(version: null, refusal)).Count);

    /// <summary>Consumes all messages, and returns the acknowledgements that reached the broker.</summary>
    /// <param name="version">The release that the broker names in its answers; null: the embedded engine.</param>
    /// <param name="refusal">The answer to each batch; null: the broker's.</param>
    private static async Task<List<RemotingCommand>> ConsumeAsync(int? version, int? refusal)
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var (topic, received, taken) = (await cluster.TopicAsync(2), new Received(), new ConcurrentQueue<RemotingCommand>());
        await cluster.SendAsync(topic, Numbers(Messages));
        var relay = await cluster.RelayAsync(async (request, forward) =>
        {
            if (request.Code == RequestCode.BatchAckMessage && refusal is { } code) return request.CreateResponse(code);
            var answer = await forward();
            if (request.Code is RequestCode.AckMessage or RequestCode.BatchAckMessage) taken.Enqueue(request);
            if (version is { } release) answer.MarkSender(new(LanguageCode.Java, release));
            return answer;
        });
        var options = cluster.Popping(topic) with { NameServers = relay };

        var consumer = await cluster.JoinAsync(options, received.HandleAsync);

        await Eventually.TrueAsync("all acknowledgements", () => taken.SelectMany(PlacesOf).Distinct().Count() == Messages);
        await consumer.DisposeAsync();
        Assert.Equal(Messages, received.Count);
        return [.. taken];
    }

    private static IEnumerable<(int Queue, long Offset)> PlacesOf(RemotingCommand request) => request.Code == RequestCode.AckMessage
        ? [(request.ExtFields.GetInt32("queueId", -1), request.ExtFields.GetInt64("offset", -1))]
        : BatchAckBody.Decode(request.Body.Span).Acks.SelectMany(static ack => ack.Offsets.Select(offset => (ack.QueueId, offset)));
}
