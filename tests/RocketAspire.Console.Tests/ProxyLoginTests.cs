using RocketAspire.Console.Access;

namespace RocketAspire.Console.Tests;

public sealed class ProxyLoginTests
{
    [Theory]
    [InlineData("https://rocketmq.example.com/console", null, "--public-url")]
    [InlineData("rocketmq.example.com", null, "--public-url")]
    [InlineData("https://rocketmq.example.com", "proxy", "--proxies")]
    [InlineData(null, "10.0.0.1", "--proxies")]
    public void Wrong_settings_of_a_proxy_are_reported(string? url, string? proxies, string expected)
    {
        var problem = Assert.Throws<InvalidDataException>(() => PublicAddress.Read(url, proxies)).Message;
        Assert.StartsWith(expected + ": ", problem, StringComparison.Ordinal);
    }
}
