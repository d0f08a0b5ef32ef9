using RocketAspire.Publishing.Tests.Renewal;
using RocketAspire.TestSupport;

namespace RocketAspire.Publishing.Long.Tests;

/// <summary>Runs the start scripts with a JVM that, like Apache's broker, catches its lack of heap and goes on.</summary>
public sealed class FullHeapTests : FolderCase
{
    private const string Broker = """
        public class Broker {
            public static void main(String[] none) {
                try { System.out.println(new byte[1 << 30].length); } catch (Throwable error) { System.out.println("goes on"); }
            }
        }
        """;

    [Theory]
    [InlineData("compose")]
    [InlineData("hosts")]
    public async Task A_broker_without_heap_ends_with_a_failure(string kind)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the scripts are for Linux");
        Programs.Need("javac", "it compiles the broker");
        Folder.Write("rocketmq/Broker.java", Broker);
        foreach (var launcher in (string[])["rocketmq/bin/mqnamesrv", "rocketmq/bin/mqbroker"])
            Folder.Write(launcher, """cd "$ROCKETMQ_HOME" && javac Broker.java && java $JAVA_OPT_EXT Broker""");
        new PlanPublisher(Folder["out"], kind).Publish(PlanPublisher.Usual, "heap=-Xmx256m");
        var environment = new Dictionary<string, string>
        {
            ["ROCKETMQ_HOME"] = Folder["rocketmq"],
            ["HOME"] = Folder.Path,
            ["PREFIX"] = Folder["root"],
            ["POD_IP"] = "127.0.0.1",
            ["JAVA_OPT_EXT"] = "-Xmx256m",
        };
        File.WriteAllText(Folder["broker.conf"], $"storePathRootDir={Folder["store"]}\n");
        string[] start = [Folder["out/run-node.sh"], "mqbroker", "-c", Folder["broker.conf"]];
        if (kind == "hosts")
        {
            Assert.Equal(0, (await Programs.RunAsync(Folder["out/10.0.0.1"], environment, "sh", "install.sh")).Code);
            start = [Folder["root/usr/local/lib/rocketmq/run-node.sh"], "mqbroker", Folder["root/etc/rocketmq/broker-b-s.properties"]];
        }

        var (code, output) = await Programs.RunAsync(Folder.Path, environment, "sh", start);

        Assert.True(code == 3 && output.Contains("Terminating due to java.lang.OutOfMemoryError", StringComparison.Ordinal), output);
    }
}
