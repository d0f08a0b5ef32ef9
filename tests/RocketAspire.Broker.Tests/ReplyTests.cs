using System.Text;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Tests;

public sealed class ReplyTests
{
    private const string ReplyTopic = "DefaultCluster_REPLY_TOPIC";
    private static readonly string Properties = TestBroker.Properties(
        ("MSG_TYPE", "reply"),
        ("CORRELATION_ID", "c-1"),
        ("REPLY_TO_CLIENT", "asker"),
        ("TTL", "3000")
    );

    [Theory]
    [InlineData(RequestCode.SendReplyMessage)]
    [InlineData(RequestCode.SendReplyMessageV2)]
    public async Task A_reply_is_passed_on_to_who_asked_and_a_copy_is_kept(int code)
    {
        await using var broker = await TestBroker.StartAsync();
        RemotingCommand? seen = null;
        await ConnectAskerAsync(broker, request => (seen = request).CreateResponse(0));
        var response = await ReplyAsync(broker, code, Properties).SucceedsAsync();
        var push = seen!;
        var header = push.Header<ReplyMessageRequestHeader>();
        Assert.Equal((ReplyTopic, broker.Address, "hello"), (header.Topic, header.StoreHost, Encoding.UTF8.GetString(push.Body.Span)));
        var properties = Encoding.UTF8.GetBytes(header.Properties!);
        Assert.Equal("c-1", MessageProperties.Get(properties, "CORRELATION_ID"));
        Assert.NotNull(MessageProperties.Get(properties, "PUSH_REPLY_TIME"));

        var copy = Assert.Single(await broker.PulledAsync(ReplyTopic));
        Assert.Equal("hello", TestBroker.Text(copy));
        Assert.Null(copy.Property("PUSH_REPLY_TIME"));
        Assert.Equal(MessageId.Create(broker.Node.Address.Host, copy.PhysicalOffset), response.ExtFields["msgId"]);
    }

    [Fact]
    public async Task A_reply_that_no_client_takes_is_answered_with_an_error()
    {
        await using var broker = await TestBroker.StartAsync(static o => o with { StoreReplyMessageEnable = false });
        var response = await ReplyAsync(broker, RequestCode.SendReplyMessageV2, Properties);
        Assert.Equal((1, "push reply message fail, channel of <asker> not found."), response.Outcome());
        response = await ReplyAsync(broker, RequestCode.SendReplyMessageV2, TestBroker.Properties(("CORRELATION_ID", "c-1")));
        Assert.Equal((1, "reply message properties[REPLY_TO_CLIENT] is null"), response.Outcome());
        await ConnectAskerAsync(broker, static request => request.CreateResponse(1));
        response = await ReplyAsync(broker, RequestCode.SendReplyMessageV2, Properties);
        Assert.Equal((1, "push reply message to askerfail."), response.Outcome());
        Assert.Equal(0, broker.Store.QueueBounds(ReplyTopic, 0).Max);
    }

    private static Task<RemotingCommand> ReplyAsync(TestBroker broker, int code, string properties)
    {
        var header = TestBroker.Header(ReplyTopic, 0, properties);
        return broker.InvokeAsync(
            code,
            code == RequestCode.SendReplyMessage ? header.ToExtFields() : header.ToExtFieldsV2(),
            "hello"u8.ToArray()
        );
    }

    private static async Task ConnectAskerAsync(TestBroker broker, Func<RemotingCommand, RemotingCommand> answer)
    {
        var asker = broker.NewClient(Processor.Of(RequestCode.PushReplyMessageToClient, answer));
        var heartbeat = new HeartbeatData { ClientId = "asker", Producers = ["askers"] };
        Assert.Equal(0, (await broker.InvokeAsync(RequestCode.HeartBeat, null, heartbeat.Encode(), asker)).Code);
    }
}
