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

    [Fact]
    public void It_leaves_out_older_entries_and_expected_ones()
    {
        string[] output =
        [
            "2027-01-09T10:00:00.1000000Z error: old", "2027-01-09T10:00:02.1000000Z warn: Client[1]",
            "2027-01-09T10:00:02.1000000Z       no master", "2027-01-09T10:00:03.1000000Z error: new",
        ];

        var lines = LogErrors.Last(output, new(new("Client.* no master"), new(2027, 1, 9, 10, 0, 1, TimeSpan.Zero)));

        Assert.Equal(["error: new"], lines);
    }

    [Theory]
    [InlineData("[10:00:00 ERR] No stock")]
    [InlineData("""{"LogLevel":"Error","Message":"No stock"}""")]
    [InlineData("TypeError: stock is undefined")]
    [InlineData("java.lang.IllegalStateException: no stock")]
    public void It_finds_the_errors_of_other_loggers(string line) => Assert.Equal([line], LogErrors.Last(["started", line, "stopped"]));
}
