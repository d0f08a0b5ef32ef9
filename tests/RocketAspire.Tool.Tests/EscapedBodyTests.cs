using RocketAspire.Client;
using RocketAspire.Operations;
using RocketAspire.Testing;

namespace RocketAspire.Tool.Tests;

public sealed class EscapedBodyTests(SharedCluster cluster)
{
    [Theory]
    [InlineData("""{"a":"\u53F0\u706f \uD83D\uDE00 \u002B"}""", """{"a":"台灯 😀 +"}""")]
    [InlineData("""["\u0022\\\u53F0\u70""", """["\"\\台\u70""")]
    [InlineData("""["\\u53F0 \u005Cu53F0 \U53F0 \n"]""", null)]
    [InlineData("""["\u001B \u009B \u202E \u2028 \u00A0 \uD83D \uDE00 \uDB40\uDC41"]""", null)]
    [InlineData("""C:\u53F0""", null)]
    public void Only_the_visible_characters_of_JSON_are_resolved(string body, string? shown) =>
        Assert.Equal(shown ?? body, JsonEscapes.Resolve(body));

    [Fact]
    public async Task People_read_the_text_and_programs_get_the_exact_body()
    {
        var (server, token) = (cluster.Server, Ct);
        await server.CreateTopicAsync("Lamps", cancellationToken: token);
        var sent = await server.SendAsync(RocketMQMessage.Of("Lamps", new { Item = "台灯" }), token);
        await server.WaitForMessagesAsync("Lamps", 1, cancellationToken: token);

        var shown = await ToolRun.DoneAsync(server, "message", "show", sent.OffsetMessageId);
        var json = await ToolRun.DoneAsync(server, "message", "show", sent.OffsetMessageId, "-o", "json");
        var failure = await Assert.ThrowsAsync<RocketMQTestServerException>(
            () => server.ExpectNoMessagesAsync("Lamps", TimeSpan.FromSeconds(1), cancellationToken: token));

        Assert.Contains("""{"item":"台灯"}""", shown.Output, StringComparison.Ordinal);
        Assert.Contains("""{"item":"台灯"}""", failure.Message, StringComparison.Ordinal);
        Assert.Equal("""{"item":"\u53F0\u706F"}""", json.Json.GetProperty("body").GetString());
    }
}
