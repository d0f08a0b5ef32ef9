using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Console.Audit;
using RocketAspire.TestSupport;

namespace RocketAspire.Console.Tests;

/// <summary>The audit log as a file.</summary>
public sealed class AuditTests
{
    [Fact]
    public async Task Several_consoles_write_to_the_same_file()
    {
        using var folder = new TemporaryFolder();
        var options = new ConsoleOptions { NameServers = ["127.0.0.1:1"], DataFolder = folder["data"] };
        AuditLog Open() => new(options, TimeProvider.System, NullLogger<AuditLog>.Instance);
        AuditLog[] logs = [Open(), Open(), Open(), Open()];

        await Task.WhenAll(logs.Select((log, i) => Task.Run(() =>
        {
            for (var n = 0; n < 50; n++) log.Add($"user-{i}", "a", new Change("Topic saved", $"t-{n}"));
        })));

        var all = Open().Entries;
        Assert.Equal(200, all.Select(static entry => (entry.User, entry.Subject)).Distinct().Count());
    }
}
