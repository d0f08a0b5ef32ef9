using RocketAspire.Hosting.Messages;

namespace RocketAspire.Hosting.Tests.Messages;

public sealed class LogErrorsTests
{
    [Fact]
    public void The_warnings_of_an_outage_do_not_push_a_handlers_error_out()
    {
        string[] output =
        [
            "2026-01-01T10:00:00.0000000Z \e[40m\e[33mwarn\e[39m: Consumer[7]",
            "2026-01-01T10:00:00.0000000Z       System.FormatException: no stock",
            "2026-01-01T10:00:00.0000000Z          at Shop.Handle()",
            "2026-01-01T10:00:00.0000000Z          at Client.Run()",
            .. Enumerable.Range(0, 200).Select(static number => $"warn: broker-{(char)('a' + number % 10)} missed request {number}"),
            "info: Shop[0] no error",
        ];

        var lines = LogErrors.Last(output);

        Assert.Equal("warn: Consumer[7] | System.FormatException: no stock | at Shop.Handle()", lines[0]);
        Assert.Equal(["warn: broker-j missed request 199 (20 like this)", "This report leaves out 5 more."], lines[^2..]);
    }

    [Theory]
    [InlineData("[10:00:00 ERR] No stock")]
    [InlineData("""{"LogLevel":"Error","Message":"No stock"}""")]
    [InlineData("TypeError: stock is undefined")]
    [InlineData("java.lang.IllegalStateException: no stock")]
    public void It_finds_the_errors_of_other_loggers(string line) => Assert.Equal([line], LogErrors.Last(["started", line, "stopped"]));
}
