using System.Text;
using RocketAspire.Production.Publishing.Containers;
using RocketAspire.TestSupport;

namespace RocketAspire.Publishing.Tests.Compose;

public sealed class CarriedFilesTests
{
    [Fact]
    public async Task Each_start_unpacks_the_same_files_also_one_that_is_too_long_for_a_variable()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the scripts are for Linux");
        using var folder = new TemporaryFolder();
        (string, string)[] files =
            [("empty", ""), ("setup.sh", string.Concat(Enumerable.Range(0, 10_000).Select(static i => $"topic '订单{i}' \"$queues\"\n")))];
        var variables = CarriedFiles.Variables(files).ToDictionary();
        var script = Encoding.UTF8.GetString(Convert.FromBase64String(variables["ROCKETMQ_UNPACK"]))
            .Replace("PREFIX=/tmp", "PREFIX=.", StringComparison.Ordinal);

        for (var start = 0; start < 2; start++)
        {
            var (code, environment) = await Programs.RunAsync(folder.Path, variables, "sh", "-c", script, "sh", "env");

            Assert.Equal(0, code);
            Assert.DoesNotContain("ROCKETMQ_FILE_", environment, StringComparison.Ordinal);
            Assert.Equal(files, Published.Files(folder["etc/rocketmq"]));
        }
    }
}
