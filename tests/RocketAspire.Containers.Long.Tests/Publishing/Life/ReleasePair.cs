using RocketAspire.Protocol.Config;
using RocketAspire.TestSupport;

namespace RocketAspire.Containers.Long.Tests.Publishing.Life;

/// <summary>The folders of two unpacked releases, whose names have their numbers. The Java client is that of the old one.</summary>
internal sealed record ReleasePair(string Old, string New)
{
    /// <summary>Skips the test without them.</summary>
    public static ReleasePair Need()
    {
        ReleasePair pair = new(Variable("ROCKETASPIRE_LIFE_OLD", "RocketMQ 4.9.8"), Variable("ROCKETASPIRE_LIFE_NEW", "RocketMQ 5.3.3"));
        Programs.Need("javac", "it compiles the client");
        return pair;
    }

    /// <summary>Skips the test when the variable has no value.</summary>
    public static string Variable(string name, string meaning)
    {
        var value = Environment.GetEnvironmentVariable(name);
        Assert.SkipWhen(string.IsNullOrEmpty(value), $"set {name} to {meaning}");
        return value;
    }

    public string Number(bool isNew) => $"{ApacheRelease.Find(Path.GetFileName(Path.TrimEndingDirectorySeparator(isNew ? New : Old)))}";
}
