using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Console.Audit;
using RocketAspire.TestSupport;

namespace RocketAspire.Console.Tests;

/// <summary>A page says when its list is cut.</summary>
public sealed class CutListTests
{
    [Fact]
    public void The_audit_log_is_cut_from_the_first_change_that_it_drops_also_after_a_restart()
    {
        using var folder = new TemporaryFolder();
        var options = new ConsoleOptions { NameServers = ["127.0.0.1:1"], DataFolder = folder["data"] };
        AuditLog Open() => new(options, TimeProvider.System, NullLogger<AuditLog>.Instance);
        var log = Open();
        for (var i = 0; i < AuditLog.MaxShown; i++) log.Add("user", "a", new Change("Topic saved", $"t{i}"));
        Assert.All([log, Open()], static one => Assert.True(one.Find(static entry => entry.Subject == "t0") is ([_], false)));

        log.Add("user", "a", new Change("Topic saved", "last"));

        Assert.All([log, Open()], static one => Assert.True(one.Find(static entry => entry.Subject == "t0") is ([], true)));
    }
}
