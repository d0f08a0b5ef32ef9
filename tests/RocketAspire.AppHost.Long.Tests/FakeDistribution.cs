using System.Globalization;
using RocketAspire.TestSupport;

namespace RocketAspire.AppHost.Long.Tests;

/// <summary>
/// A folder shaped like an unpacked Apache RocketMQ 4.9.8, and a Java that runs our own server in its place: script calls script calls
/// Java, nothing quoted, as Apache's do, and logs go to a file below the user's home that is moved away now and then.
/// </summary>
internal sealed class FakeDistribution : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    /// <param name="brokersStart">Whether brokers do anything at all.</param>
    public FakeDistribution(bool brokersStart = true)
    {
        Write("rocketmq/bin/mqnamesrv", "sh ${ROCKETMQ_HOME}/bin/runserver.sh org.apache.rocketmq.namesrv.NamesrvStartup $@");
        Write(
            "rocketmq/bin/mqbroker",
            !brokersStart ? "exec sleep 1000" : "sh ${ROCKETMQ_HOME}/bin/runbroker.sh org.apache.rocketmq.broker.BrokerStartup $@"
        );
        const string Run = """
            JAVA_OPT="-server -Xms8g -Xmx8g -Xlog:gc*:file=/dev/shm/rmq_test_gc_%p.log:time ${JAVA_OPT_EXT} -cp .:lib/*"
            $JAVA_HOME/bin/java ${JAVA_OPT} $@
            """;
        Write("rocketmq/bin/runserver.sh", Run);
        Write("rocketmq/bin/runbroker.sh", Run);
        Write("rocketmq/lib/rocketmq-common-4.9.8.jar", "");
        Write("java/bin/java", $$"""
            case $* in *-version) echo 'openjdk version "17.0.15" 2025-04-15' >&2; exit;; esac
            for option; do
              case $option in
                -Duser.home=*) home=${option#-Duser.home=} ;;
                -Xlog:gc*) echo "a log of garbage collection: $option"; exit 3 ;;
                *NamesrvStartup) kind=namesrv ;;
                *BrokerStartup) kind=broker ;;
                /*.conf) file=$option ;;
              esac
            done
            [ -n "$ROCKETMQ_HOME" ] || { echo "ROCKETMQ_HOME is not set"; exit 4; }
            mkdir -p $home/logs/rocketmqlogs
            echo "The $kind boot success"
            echo "2026-01-31 12:00:00 INFO main - $kind of $file" >> $home/logs/rocketmqlogs/$kind.log
            exec >> $home/logs/rocketmqlogs/$kind.log 2>&1
            {{Checkout.Program("src/RocketAspire.Server")}} $kind -c $file &
            trap 'sleep $(cat {{SecondsFile}}); wait; echo $file >> {{EndsFile}}; exit 143' TERM
            wait $!
            """);
        File.WriteAllText(EndsFile, "");
        EndSeconds = 0;
    }

    public string Home => _folder["rocketmq"];

    /// <summary>How long Java takes from now on for an orderly end.</summary>
    public int EndSeconds
    {
        set => File.WriteAllText(SecondsFile, value.ToString(CultureInfo.InvariantCulture));
    }

    /// <summary>The settings files of nodes that had the time for an orderly end, one for each end.</summary>
    public IReadOnlyList<string> EndedInOrder => File.ReadAllLines(EndsFile);

    private string SecondsFile => _folder["seconds"];

    private string EndsFile => _folder["ends"];

    /// <summary>Settings as an AppHost takes them, with which the cluster runs on this distribution.</summary>
    public string[] Arguments => ["--engine", "distribution", $"ROCKETMQ_HOME={Home}", $"JAVA_HOME={_folder["java"]}"];

    /// <summary>Gives the folder the jars' names of 5.5.0, and its Java tools that only succeed or fail.</summary>
    public void BecomeRepairable(bool compiles)
    {
        File.Delete(_folder["rocketmq/lib/rocketmq-common-4.9.8.jar"]);
        foreach (var jar in (string[])["rocketmq-common-5.5.0", "rocketmq-broker-5.5.0", "fastjson2-2.0.59"])
            Write($"rocketmq/lib/{jar}.jar", "");
        Write("java/bin/javac", compiles ? "exit 0" : "exit 1");
        Write("java/bin/jar", "exit 0");
    }

    public void Dispose() => _folder.Dispose();

    private void Write(string name, string text) =>
        _folder.WriteProgram(name, text.Length > 0 ? "#!/bin/sh\n" + text.ReplaceLineEndings("\n") + "\n" : "");
}
