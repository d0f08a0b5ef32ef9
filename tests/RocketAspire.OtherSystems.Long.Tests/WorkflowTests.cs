using RocketAspire.TestSupport;

namespace RocketAspire.OtherSystems.Long.Tests;

/// <summary>The workflow runs only on GitHub, so linters check it and the scripts of CI here.</summary>
public sealed class WorkflowTests
{
    [Fact]
    public async Task Actionlint_finds_nothing_in_the_workflows()
    {
        var actionlint = OtherSystem.Installed("lint/actionlint");
        Assert.SkipUnless(OperatingSystem.IsLinux() && File.Exists(actionlint), "actionlint isn't installed: run .ci/systems.sh on Linux");
        Programs.Need("shellcheck", "actionlint checks the workflow's scripts with it");
        Assert.Equal((0, ""), await Programs.RunAsync(Checkout.Root, null, actionlint, FilesIn(".github/workflows")));
    }

    [Fact]
    public async Task Shellcheck_finds_nothing_in_the_scripts_of_CI()
    {
        Programs.Need("shellcheck", "it checks the scripts");
        Assert.Equal((0, ""), await Programs.RunAsync(Checkout.Root, null, "shellcheck", FilesIn(".ci")));
    }

    [Theory]
    [InlineData("MariaDB's server isn't installed", 1)]
    [InlineData("a reason that is new", 1)]
    [InlineData("the published controller is Apache's: set ROCKETMQ_HOME", 0)]
    public async Task CI_fails_when_a_test_skips_for_a_reason_that_it_does_not_allow(string reason, int expected)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the scripts are for Linux");
        using var folder = new TemporaryFolder();
        File.WriteAllLines(folder["log"], ["\e[33mskipped\e[m Shop.Tests.An_order_ships", $"  {reason}", "  skipped: 1"]);

        var (code, output) = await Programs.RunAsync(Checkout.Root, null, "bash", ".ci/skips.sh", folder["log"]);

        Assert.Equal(expected, code);
        Assert.Equal(expected != 0, output.Contains("Shop.Tests.An_order_ships", StringComparison.Ordinal));
    }

    private static string[] FilesIn(string folder)
    {
        var files = Directory.GetFiles(Path.Combine(Checkout.Root, folder));
        Assert.NotEmpty(files);
        return files;
    }
}
