using System.Net;

// This assembly has its own copy of LoopbackBypass, from the same source file.
#pragma warning disable CS0436

namespace RocketAspire.Platform.Tests;

public sealed class LoopbackBypassTests
{
    private const string Proxy = "http://proxy.example:3128/";
    private const string Loopback = "localhost,.localhost,127.0.0.1,::1";

    [Theory]
    [InlineData("http_proxy", null, null, Loopback, Loopback)]
    [InlineData("HTTP_PROXY", "a.example, ", null, "a.example," + Loopback, "a.example," + Loopback)]
    [InlineData("https_proxy", "", "b.example", "b.example," + Loopback, "b.example," + Loopback)]
    [InlineData("HTTPS_PROXY", "a.example", "b.example", "a.example," + Loopback, "b.example," + Loopback)]
    [InlineData("all_proxy", Loopback, "localhost", Loopback, Loopback)]
    [InlineData("ALL_PROXY", "*", null, "*", "*")]
    public void The_exceptions_keep_their_hosts_and_gain_loopback(
        string variable, string? lower, string? upper, string newLower, string newUpper)
    {
        var given = new Dictionary<string, string?> { [variable] = Proxy, ["no_proxy"] = lower, ["NO_PROXY"] = upper };

        Assert.Equal([("no_proxy", newLower), ("NO_PROXY", newUpper)], LoopbackBypass.Variables(given.GetValueOrDefault));
    }

    [Fact]
    public void Without_a_proxy_variable_no_variable_changes() => Assert.Empty(LoopbackBypass.Variables(static _ => null));

    [Theory]
    [InlineData("http://LOCALHOST:5000", true)]
    [InlineData("https://shop.dev.localhost", true)]
    [InlineData("http://127.0.0.2", true)]
    [InlineData("https://[::1]:5000", true)]
    [InlineData("http://localhost.example", false)]
    [InlineData("https://192.0.2.1", false)]
    public void Only_loopback_bypasses_a_proxy_that_is_in_use_already(string address, bool isDirect)
    {
        var proxy = LoopbackBypass.Around(new WebProxy(Proxy));

        Assert.Equal(isDirect, proxy.IsBypassed(new(address)));
        Assert.Equal(isDirect ? null : Proxy, proxy.GetProxy(new(address))?.AbsoluteUri);
    }

    [Fact]
    public void The_proxy_keeps_its_credentials_and_exceptions_and_is_wrapped_once()
    {
        var given = new WebProxy(Proxy) { Credentials = new NetworkCredential("user", "dummy"), BypassList = ["intranet"] };

        var proxy = LoopbackBypass.Around(given);

        Assert.Same(given.Credentials, proxy.Credentials);
        Assert.True(proxy.IsBypassed(new("http://intranet.example")));
        Assert.Same(proxy, LoopbackBypass.Around(proxy));
    }
}
