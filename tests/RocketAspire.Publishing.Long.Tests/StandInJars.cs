using System.IO.Compression;
using RocketAspire.TestSupport;

namespace RocketAspire.Publishing.Long.Tests;

/// <summary>Jars with the names of RocketMQ 5.5.0's and the classes that the offsets repair uses, and a broker that ends at once.</summary>
public sealed class StandInJars : IDisposable
{
    private const string Offsets = "package org.apache.rocketmq.broker.offset; ";

    private static readonly Dictionary<string, string> Sources = new()
    {
        ["ConsumerOffsetManager.java"] = Offsets + "public class ConsumerOffsetManager {}",
        ["LmqConsumerOffsetManager.java"] = Offsets + "public class LmqConsumerOffsetManager {}",
        ["JSONType.java"] = "package com.alibaba.fastjson2.annotation; public @interface JSONType { String[] ignores(); }",
        ["JSON.java"] = """
            package com.alibaba.fastjson2;
            public class JSON {
                public static void mixIn(Class<?> target, Class<?> source) {
                    if ("throws".equals(System.getenv("FAULT"))) throw new IllegalStateException("no mix-ins");
                    if ("halts".equals(System.getenv("FAULT"))) Runtime.getRuntime().halt(1);
                    System.out.println("repaired " + target.getSimpleName());
                }
            }
            """,
    };

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    /// <summary>The launcher doesn't quote its options, like Apache's, and prints the settings that a broker would report.</summary>
    public async Task InstallAsync(string home)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the scripts are for Linux");
        Programs.Need("javac", "it compiles the repair");
        if (!Directory.Exists(_folder["classes"])) await CompileAsync();
        Directory.CreateDirectory(home + "/lib");
        Directory.CreateDirectory(home + "/bin");
        ZipFile.CreateFromDirectory(_folder["classes/org"], home + "/lib/rocketmq-broker-5.5.0.jar", CompressionLevel.Fastest, true);
        ZipFile.CreateFromDirectory(_folder["classes/com"], home + "/lib/fastjson2-2.0.59.jar", CompressionLevel.Fastest, true);
        foreach (var launcher in (string[])["mqnamesrv", "mqbroker"])
            File.WriteAllText($"{home}/bin/{launcher}", """java $JAVA_OPT_EXT -cp "$ROCKETMQ_HOME/lib/*" -version && cat "$2" """);
    }

    private async Task CompileAsync()
    {
        Directory.CreateDirectory(_folder["classes"]);
        foreach (var (name, text) in Sources) File.WriteAllText(_folder[name], text);
        var (code, output) = await Programs.RunAsync(
            _folder.Path, null, "javac", ["-J-XX:TieredStopAtLevel=1", "-source", "8", "-target", "8", "-d", "classes", .. Sources.Keys]);
        Assert.True(code == 0, output);
    }
}
