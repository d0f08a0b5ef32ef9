namespace RocketAspire.Client.Tests.Contract;

/// <summary>The rules about connections run once for each way of fetching. Batch handlers and CAP fetch as handlers on queues do.</summary>
public sealed class ConnectionRuleTests
{
    [Theory]
    [InlineData("ordered queues")]
    [InlineData("pop")]
    [InlineData("ordered receiver")]
    [InlineData("pulling")]
    public Task Deliveries_resume_within_15_seconds_after_all_connections_have_died_in_silence(string kind) =>
        Of(kind).ResumesAfterSilenceAsync();

    /// <summary><see cref="LostTailTests"/> covers handlers on queues.</summary>
    [Theory]
    [InlineData("pop")]
    [InlineData("ordered pop")]
    [InlineData("ordered receiver")]
    [InlineData("pulling")]
    public Task Messages_that_take_the_offsets_of_lost_ones_arrive(string kind) => Of(kind).ReadsReusedOffsetsAsync();

    /// <summary>CAP has a row, because it registers its health check itself.</summary>
    [Theory]
    [InlineData("ordered queues")]
    [InlineData("pop")]
    [InlineData("ordered receiver")]
    [InlineData("CAP")]
    public Task The_service_is_not_ready_while_only_the_name_server_can_be_reached(string kind) =>
        ((HostedContract)Of(kind)).IsUnreadyWithoutBrokerAsync();

    private static ConsumerContract Of(string kind) => kind switch
    {
        "ordered queues" => new OrderedQueueHandlerTests(),
        "pop" => new PopHandlerTests(),
        "ordered pop" => new OrderedPopHandlerTests(),
        "ordered receiver" => new OrderedReceiverTests(),
        "pulling" => new PullingConsumerTests(),
        "CAP" => new CapSubscriberTests(),
        _ => throw new ArgumentOutOfRangeException(nameof(kind)),
    };
}
