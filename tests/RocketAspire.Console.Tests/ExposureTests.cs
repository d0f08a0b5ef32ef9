using Microsoft.Extensions.Configuration;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Tests;

public sealed class ExposureTests
{
    [Theory]
    [InlineData("--urls=http://0.0.0.0:8082")]
    [InlineData("--urls=http://*:8082")]
    [InlineData("--urls=http://[::]:8082")]
    [InlineData("--urls=http://loopback:8082")]
    [InlineData("--urls=http://127.0.0.1:8082/;http://192.0.2.1:8083")]
    [InlineData("--Kestrel:Endpoints:Web:Url=http://+:8082")]
    [InlineData("--public-url=https://rocketmq.example.com")]
    public void A_console_that_other_machines_reach_needs_a_login_or_the_explicit_switch(string exposure)
    {
        Assert.Null(Read(out var problem, exposure, "--read-only"));
        Assert.Matches("--auth FILE.*--external-auth", problem);
        Assert.NotNull(Read(out _, exposure, "--auth=users"));
        Assert.NotNull(Read(out _, exposure, "--external-auth"));
    }

    [Theory]
    [InlineData("http://127.0.0.1:8082")]
    [InlineData("http://localhost:8082")]
    [InlineData("http://[::1]:8082")]
    public void A_console_on_a_loopback_address_needs_no_login_and_has_no_warning(string url)
    {
        Assert.NotNull(Read(out _, "--urls", url));
        Assert.Null(Read(out _, "--urls", url, "--auth=users")!.Warning);
    }

    [Fact]
    public void A_login_over_the_network_without_TLS_gets_a_warning() =>
        Assert.Contains("in clear", Read(out _, "--urls=http://192.0.2.1:8082", "--auth=users")!.Warning, StringComparison.Ordinal);

    [Fact]
    public async Task An_open_console_does_not_start()
    {
        var (code, error) = await ConsoleProcess.RunAsync("--urls", "http://127.0.0.1:0", "--public-url", "https://rocketmq.example.com");

        Assert.Equal(2, code);
        Assert.Contains("there is no login", error, StringComparison.Ordinal);
    }

    private static ConsoleOptions? Read(out string? problem, params string[] args) =>
        ConsoleOptions.Read(new ConfigurationBuilder().AddCommandLine(ConsoleSwitches.Read(args, out _)).Build(), out problem);
}
