using System.Text.RegularExpressions;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Hosting.Engines.Distribution;

/// <param name="Path">Its folder, absolute.</param>
internal sealed partial record RocketMQHome(string Path, ApacheRelease Release)
{
    public const string Variable = "ROCKETMQ_HOME";

    private const string CommonJar = "rocketmq-common-";

    public string NameServerScript => InBin("mqnamesrv");

    public string BrokerScript => InBin("mqbroker");

    /// <summary>Opens the folder that <c>ROCKETMQ_HOME</c> names.</summary>
    public static RocketMQHome Open(string? value)
    {
        if (string.IsNullOrWhiteSpace(value))
        {
            throw new RocketMQSettingException(
                $"--engine distribution: {Variable} is not set; set it to the folder of an unpacked Apache RocketMQ (it holds "
                    + $"bin/mqnamesrv)"
            );
        }
        var path = System.IO.Path.TrimEndingDirectorySeparator(System.IO.Path.GetFullPath(value.Trim()));
        if (!Directory.Exists(path)) throw Wrong(value, "there is no such folder");
        foreach (var script in (string[])["mqnamesrv", "mqbroker", "runserver.sh", "runbroker.sh"])
        {
            if (!File.Exists(System.IO.Path.Combine(path, "bin", script)))
                throw Wrong(value, $"it has no bin/{script}; name the folder of an unpacked Apache RocketMQ");
        }
        if (HasBlank(path)) throw Wrong(value, "RocketMQ's scripts can't bear a blank in its path; move it or link to it");
        var release = ReleaseOf(path)
            ?? throw Wrong(value, $"its version can't be told: it has no lib/{CommonJar}….jar and none in its name");
        // The scripts of earlier releases start only on Java 8, and runs were not tried with them.
        if (!release.IsSupported || release < new ApacheRelease(4, 9, 0))
            throw Wrong(value, $"RocketMQ {release} is not supported; supported are 4.9 and 5.x");
        return new RocketMQHome(path, release);
    }

    /// <summary>Whether Apache's scripts, which don't quote their arguments, would split the path.</summary>
    public static bool HasBlank(string path) => path.Any(static c => char.IsWhiteSpace(c) || c is '*' or '?' or '[');

    /// <summary>Before 4.9.0 the scripts pass an option that stops Java 9 and later from starting.</summary>
    public bool NeedsJava8() =>
        File.ReadAllText(InBin("runbroker.sh"))
            .Split('\n')
            .Any(static line => line.Contains("-Djava.ext.dirs", StringComparison.Ordinal) && !line.TrimStart().StartsWith('#'));

    /// <summary>
    /// A broker of RocketMQ 4 with another home reads the settings of its log there. They leave out the line with all accounts and secrets.
    /// </summary>
    public void CopyLogSettingsTo(string home)
    {
        var (name, folder) = ("logback_broker.xml", Directory.CreateDirectory(System.IO.Path.Combine(home, "conf")).FullName);
        var file = System.IO.Path.Combine(Path, "conf", name);
        if (!File.Exists(file)) return;
        File.WriteAllText(System.IO.Path.Combine(folder, name), CommonLevel().Replace(File.ReadAllText(file), "$1WARN"));
    }

    private static ApacheRelease? ReleaseOf(string path)
    {
        var lib = System.IO.Path.Combine(path, "lib");
        var jar = Directory.Exists(lib)
            ? Directory.EnumerateFiles(lib, CommonJar + "*.jar").Order(StringComparer.Ordinal).FirstOrDefault()
            : null;
        return ApacheRelease.Find(System.IO.Path.GetFileName(jar ?? path));
    }

    [GeneratedRegex("(name=\"RocketmqCommon\"[^>]*>\\s*<level value=\")INFO")]
    private static partial Regex CommonLevel();

    private static RocketMQSettingException Wrong(string value, string why) => new($"{Variable} {value}: {why}");

    private string InBin(string script) => System.IO.Path.Combine(Path, "bin", script);
}
