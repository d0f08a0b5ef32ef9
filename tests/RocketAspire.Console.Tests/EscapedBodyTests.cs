using RocketAspire.Client;
using RocketAspire.Console.Messages;

namespace RocketAspire.Console.Tests;

public sealed class EscapedBodyTests
{
    [Fact]
    public void Lists_and_both_views_show_the_characters_that_the_serializer_has_escaped()
    {
        var record = RocketMQReceivedMessage.Create(RocketMQMessage.Of("Orders", new { Item = "台灯😀\u001b" })).Record;
        var message = new DecodedMessage(record);

        string?[] views = [message.Text, message.Json, new MessageRow(record).Start];

        Assert.All(views, static text => Assert.Contains(@"台灯😀\u001B", text, StringComparison.Ordinal));
    }
}
