using RocketAspire.Hosting.Engines.Distribution;
using RocketAspire.Protocol.Config;
using RocketAspire.TestSupport;

namespace RocketAspire.Hosting.Tests.Distribution;

public sealed class JvmOptionsTests
{
    private static readonly ApacheRelease Four = new(4, 9, 8);
    private static readonly ApacheRelease Five = new(5, 3, 3);

    [Fact]
    public void Java_8_gets_a_young_generation_that_fits_its_heap_and_no_modules()
    {
        var options = JvmOptions.Of(Four, "-Xms256m -Xmx512m", 8, "/d/broker-a", null).Split(' ');
        Assert.Contains("-Xmn262144k", options);
        Assert.Contains("-Xloggc:/d/broker-a/logs/gc.log", options);
        Assert.Contains("-Duser.home=/d/broker-a", options);
        Assert.DoesNotContain(options, static o => o.StartsWith("--", StringComparison.Ordinal));
    }

    [Fact]
    public void A_node_ends_when_its_heap_is_full() =>
        Assert.Contains("-XX:+ExitOnOutOfMemoryError", JvmOptions.Of(Five, "-Xms1g -Xmx1g", 17, "/d", null).Split(' '));

    [Theory]
    [InlineData(9)]
    [InlineData(17)]
    [InlineData(21)]
    public void Later_ones_open_what_is_used_by_reflection_and_forgive_what_they_know_no_more(int java)
    {
        var options = JvmOptions.Of(Four, "-Xms256m -Xmx512m", java, "/d/broker-a", null).Split(' ');
        Assert.Contains("--add-opens=java.base/java.nio=ALL-UNNAMED", options);
        Assert.Contains("-XX:+IgnoreUnrecognizedVMOptions", options);
        Assert.DoesNotContain(options, static o =>
            o.StartsWith("-Xmn", StringComparison.Ordinal) || o.StartsWith("-Xloggc", StringComparison.Ordinal)
        );
    }

    [Fact]
    public void Direct_memory_in_the_heap_setting_replaces_the_default()
    {
        var options = JvmOptions.Of(Five, "-Xms1g -Xmx1g -XX:MaxDirectMemorySize=3g", 17, "/d", null).Split(' ');

        Assert.Equal("-XX:MaxDirectMemorySize=3g", options.Last(static option => option.Contains("MaxDirect", StringComparison.Ordinal)));
    }

    [Fact]
    public void The_users_own_options_have_the_last_word()
    {
        Assert.EndsWith(" -Xmx1g -Dx=y", JvmOptions.Of(Five, "-Xms1m -Xmx2m", 17, "/d", " -Xmx1g -Dx=y "), StringComparison.Ordinal);
        Assert.DoesNotContain("diskSpace", JvmOptions.Of(Five, "-Xms1m -Xmx2m", 17, "/d", null), StringComparison.Ordinal);
        Assert.Contains(
            "-Drocketmq.broker.diskSpaceWarningLevelRatio=0.99",
            JvmOptions.Of(Four, "-Xms1m -Xmx2m", 17, "/d", null),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task The_script_in_place_of_java_becomes_it_without_the_log_of_garbage_collection()
    {
        if (OperatingSystem.IsWindows()) Assert.Skip("there are no shell scripts on Windows");
        using var folder = new TemporaryFolder();
        var real = folder.WriteProgram("it's", "#!/bin/sh\nfor a; do echo \"$a\"; done\n");
        NodeScripts.WriteJava(folder.Path, new JavaRuntime(real, 17));
        string[] given =
        [
            "-Xms8g",
            "-Xlog:gc*:file=/dev/shm/rmq_broker_gc_%p_%t.log:time,tags:filecount=5,filesize=30M",
            "-Xlog:gc*:file=/mine.log",
            "-cp",
            "a b:*",
            "",
        ];
        var (_, said) = await Programs.RunAsync(folder.Path, null, Path.Combine(NodeScripts.JavaBinIn(folder.Path), "java"), given);
        Assert.Equal("-Xms8g\n-Xlog:gc*:file=/mine.log\n-cp\na b:*\n\n", said);
    }
}
