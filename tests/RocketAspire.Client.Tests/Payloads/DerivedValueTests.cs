using System.Reflection;
using System.Reflection.Emit;
using System.Text;
using System.Text.Json.Serialization;

namespace RocketAspire.Client.Tests.Payloads;

/// <summary>A member that holds a derived type arrives whole, or the send throws.</summary>
public sealed partial class DerivedValueTests
{
    [Fact]
    public void Data_that_only_the_derived_type_has_fails_the_send()
    {
        var purchase = new Purchase([new Card { Digits = "1234" }]);
        const string Expected = "would lose Digits: add [JsonDerivedType(typeof(Card), \"Card\")] to Payment";

        Refuses(() => RocketMQMessage.Of("T", purchase), Expected);
        Refuses(() => RocketMQMessage.Of<object>("T", new { Inner = (object)purchase }), Expected);
        Refuses(() => RocketMQMessage.Of("T", purchase, PurchaseJson.Default.Purchase), Expected);
        Refuses(() => RocketMQMessage.Of("T", new Dictionary<string, Payment> { ["a"] = new Card() }), Expected);
        Refuses(() => RocketMQMessage.Of("T", new Payout[] { new Credit("1234") }), "would lose Code");
        Refuses(() => RocketMQMessage.Of("T", new Payout[] { new Cash() }), "would lose its type");
        Assert.Equal("""{"payments":[{"amount":0}]}""", Text(new Purchase([new Payment()])));
    }

    [Fact]
    public void A_derived_type_with_a_discriminator_arrives()
    {
        var message = RocketMQReceivedMessage.Create(RocketMQMessage.Of("T", new Marked[] { new Voucher("1234") }));

        Assert.Equal([new Voucher("1234")], message.Read<Marked[]>());
    }

    [Fact]
    public void Computed_and_ignored_members_are_no_loss()
    {
        Assert.Equal("""{"payments":[{"amount":2}]}""", Text(new Purchase([new Explained { Amount = 2, Note = "a" }])));
        Assert.Equal("""{"digits":"1","payment":{"amount":0}}""", Text(new Wallet("1")));
    }

    [Fact]
    public void A_generated_proxy_is_written_as_its_class()
    {
        var module = AssemblyBuilder.DefineDynamicAssembly(new("Proxies"), AssemblyBuilderAccess.Run).DefineDynamicModule("Proxies");
        var type = module.DefineType("CardProxy", TypeAttributes.Public, typeof(Card));
        type.DefineField("Interceptors", typeof(int), FieldAttributes.Public);
        var proxy = (Card)Activator.CreateInstance(type.CreateType())!;
        const string Expected = """{"digits":null,"amount":0}""";

        Assert.Equal([Expected, Expected, Expected], [Text(proxy), Text<Payment>(proxy), Text<object>(proxy)]);
        Assert.Equal($"[{Expected}]", Text(new List<Card> { proxy }));
        Assert.Equal($"[{Expected}]", Text(new List<object> { proxy }));
        Refuses(() => RocketMQMessage.Of("T", new Purchase([proxy])), "holds a Card as Payment");
    }

    private static void Refuses(Func<RocketMQMessage> create, string expected) =>
        Assert.Contains(expected, Assert.Throws<InvalidOperationException>(create).Message);

    private static string Text<T>(T payload) => Encoding.UTF8.GetString(RocketMQMessage.Of("T", payload).Body.Span);

    public class Payment
    {
        public decimal Amount { get; set; }
    }

    public class Card : Payment
    {
        public string? Digits { get; set; }
    }

    private sealed class Explained : Payment
    {
        public bool IsLarge => Amount > 100;

        [JsonIgnore]
        public string? Note { get; set; }
    }

    private sealed record Purchase(List<Payment> Payments);

    private sealed record Wallet(string Digits)
    {
        public Payment Payment => new Card { Digits = Digits };
    }

    private abstract record Payout;

    private sealed record Credit(string Code) : Payout;

    private sealed record Cash : Payout;

    [JsonDerivedType(typeof(Voucher), "voucher")]
    private abstract record Marked;

    private sealed record Voucher(string Code) : Marked;

    [JsonSerializable(typeof(Purchase))]
    private sealed partial class PurchaseJson : JsonSerializerContext;
}
