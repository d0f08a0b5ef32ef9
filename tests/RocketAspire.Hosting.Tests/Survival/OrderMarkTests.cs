using System.Text.Json;
using RocketAspire.Hosting.Survival;

namespace RocketAspire.Hosting.Tests.Survival;

public sealed class OrderMarkTests
{
    [Theory]
    [InlineData(1234567, """{"id":1234567}""", true)]
    [InlineData(1234567, "order1234567", true)]
    [InlineData(1234567, """{"at":912345678,"id":1234567}""", true)]
    [InlineData(1234567, """{"at":12345678}""", false)]
    [InlineData(12, """{"price":12}""", false)]
    [InlineData("A-1", """{"id":"A-12"}""", false)]
    [InlineData("", "anything", false)]
    public void An_id_counts_only_as_a_whole_and_not_as_a_short_number(object id, string text, bool isFound) =>
        Assert.Equal(isFound, new OrderMark(id).IsIn(text));

    [Fact]
    public void An_id_is_found_in_the_forms_that_serializers_write()
    {
        var id = Guid.NewGuid();

        Assert.True(new OrderMark(id).IsIn(JsonSerializer.Serialize(new { id })));
        Assert.True(new OrderMark(id).IsIn(id.ToString("N").ToUpperInvariant()));
        Assert.True(new OrderMark(new ClaimId(id)).IsIn(JsonSerializer.Serialize(new { id })));
        Assert.True(new OrderMark("订单+7").IsIn(JsonSerializer.Serialize("订单+7")));
        Assert.False(new OrderMark(Guid.NewGuid()).IsIn(JsonSerializer.Serialize(new { id })));
    }

    private readonly record struct ClaimId(Guid Value);
}
