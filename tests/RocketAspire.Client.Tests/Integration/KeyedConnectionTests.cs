using Microsoft.Extensions.Configuration;

namespace RocketAspire.Client.Tests.Integration;

/// <summary>Connection strings with keys, as the topics and groups of an AppHost have them.</summary>
public sealed class KeyedConnectionTests
{
    [Fact]
    public void A_group_fills_the_settings_of_a_consumer()
    {
        var settings = Read("NameServers=\"a:9876;b:9877\"; group = parcels ;Subscriptions=\"Orders:paid||sent;Refunds\";Ordered=true;"
            + "MaxRetries=0;AccessKey=shop;SecretKey=\"a;\"b==\"");
        Assert.Equal(["a:9876", "b:9877"], settings.NameServers());
        Assert.Equal(("parcels", true, 0), (settings.Group, settings.Orderly, settings.MaxReconsumeTimes));
        Assert.Equal([("Orders", "paid||sent"), ("Refunds", "*")], settings.Subscriptions.Select(static s => (s.Topic, s.Expression)));
        Assert.Equal(("shop", "a;\"b=="), (settings.AccessKey, settings.SecretKey));
    }

    [Fact]
    public void Options_take_the_name_servers_of_it() =>
        Assert.Equal(["a:9876", "b:9877"], NameServerList.Parse("Topic=Orders;NameServers=\"a:9876;b:9877\";"));

    [Fact]
    public async Task Options_and_connections_sign_with_its_account_and_do_not_show_the_secret()
    {
        const string Text = "NameServers=a:9876;AccessKey=shop;SecretKey=hidden";
        var options = new RocketMQProducerOptions { NameServers = Text, Group = "shop" };
        await using var connection = RocketMQConnection.Create(Text);
        Assert.Equal(("hidden", "hidden"), (options.Credentials?.SecretKey, connection.Options.Credentials?.SecretKey));
        Assert.DoesNotContain("hidden", options.ToString(), StringComparison.Ordinal);
        Assert.Throws<FormatException>(static () => RocketMQConnection.Create("NameServers=a:9876;AccessKey=shop"));
    }

    [Fact]
    public async Task Settings_options_and_connections_use_its_TLS_and_a_list_of_addresses_refuses_it()
    {
        const string Text = "NameServers=a:9876;UseTls=true;TlsTrustAny=true";
        await using var connection = RocketMQConnection.Create(Text);
        Assert.All([Read(Text).Tls(null), new RocketMQProducerOptions { NameServers = Text, Group = "shop" }.Tls, connection.Options.Tls],
            static tls => Assert.Same(TlsClient.TrustingAll, tls));
        Assert.Equal("roots.pem", Read("NameServers=a:9876;UseTls=true;TlsTrustCertPath=roots.pem").TlsTrustCertPath);
        Assert.Throws<FormatException>(static () => NameServerList.Parse(Text));
    }

    [Fact]
    public void Code_replaces_a_wrong_string_and_may_use_keys_too()
    {
        var settings = Read("NameServers=a:9876;Ordered=yes");
        settings.ConnectionString = "b:9876";
        Assert.Equal(["b:9876"], settings.NameServers());
        settings.ConnectionString = "NameServers=c:9876;AccessKey=shop;SecretKey=hidden";
        Assert.Equal(("c:9876", "shop"), (settings.ConnectionString, settings.AccessKey));
    }

    [Fact]
    public void A_list_of_addresses_refuses_an_account_that_it_would_lose() => Assert.Contains(
        "pass name servers and credentials separately",
        Assert.Throws<FormatException>(static () => NameServerList.Parse("NameServers=a:9876;AccessKey=shop;SecretKey=s")).Message,
        StringComparison.Ordinal);

    [Theory]
    [InlineData("NameServers=a:9876;b:9877;SecretKey=hidden", "part 2 of the connection string has none of the keys")]
    [InlineData("NameServers=a:9876;SecretKey=hid;den", "a value with a semicolon needs quotes")]
    [InlineData("NameServers=a:9876;SecretKey=\"hidden", "SecretKey in the connection string has no closing quote")]
    [InlineData("NameServers=a:9876;Group=a;Group=b", "the connection string has Group twice")]
    [InlineData("Group=a;SecretKey=hidden", "the connection string has no key NameServers")]
    [InlineData("NameServers=;SecretKey=hidden", "no name servers")]
    [InlineData("NameServers=a:9876;Ordered=yes", "Ordered=yes: allowed are true and false")]
    [InlineData("NameServers=a:9876;UseTls=yes", "UseTls allows only true and false")]
    [InlineData("NameServers=a:9876;TlsTrustAny=true", "lacks UseTls=true")]
    [InlineData("NameServers=a:9876;MaxRetries=-1", "MaxRetries=-1: allowed is a whole number")]
    public void A_wrong_string_is_reported_without_its_secret(string text, string problem)
    {
        var message = Assert.Throws<InvalidOperationException>(Read(text).NameServers).Message;
        Assert.Contains(problem, message, StringComparison.Ordinal);
        Assert.DoesNotContain("hid", message, StringComparison.Ordinal);
    }

    private static RocketMQConsumerSettings Read(string text)
    {
        var settings = new RocketMQConsumerSettings();
        settings.ReadFrom(new ConfigurationBuilder().AddInMemoryCollection([new("ConnectionStrings:parcels", text)]).Build(), "parcels");
        return settings;
    }
}
