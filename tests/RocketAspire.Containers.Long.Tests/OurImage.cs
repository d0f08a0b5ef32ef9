using System.Diagnostics;
using RocketAspire.Hosting;
using RocketAspire.Hosting.Engines.Containers;
using RocketAspire.Production.Programs;
using RocketAspire.TestSupport;

namespace RocketAspire.Containers.Long.Tests;

/// <summary>
/// The image of our own engine, built once from the server that was built with these tests. Its name stays on the machine.
/// </summary>
internal static class OurImage
{
    public const string Name = "localhost/rocketaspire:test";

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    private static readonly Lazy<(ContainerProgram? Program, string? WhyNot)> Built = new(Build);

    /// <summary>Has the engine do something.</summary>
    public static Task<ProgramAnswer> RunAsync(params string[] arguments) =>
        Built.Value.Program!.RunAsync(arguments, Ct);

    /// <summary>Demands that the engine succeeds.</summary>
    /// <returns>Its output.</returns>
    public static async Task<string> DoneAsync(params string[] arguments)
    {
        var answer = await RunAsync(arguments);
        Assert.True(answer.IsGood, answer.Reason);
        return answer.Output;
    }

    /// <summary>Skips the test where no engine answers or the machine has nothing to build from.</summary>
    public static void Need() => Assert.SkipWhen(Built.Value.WhyNot is not null, Built.Value.WhyNot ?? "");

    /// <summary>Names of containers, networks and volumes that are there and begin as an AppHost's do.</summary>
    public static async Task<IReadOnlyList<string>> LeftAsync(string prefix)
    {
        List<string> all = [];
        foreach (
            string[] list in (string[][])
                [
                    ["ps", "--all", "--format", "{{.Names}}"],
                    ["network", "ls", "--format", "{{.Name}}"],
                    ["volume", "ls", "--format", "{{.Name}}"],
                ]
        )
        {
            all.AddRange(
                (await RunAsync(list))
                    .Output.Split('\n', StringSplitOptions.TrimEntries)
                    .Where(n => n == prefix || n.StartsWith(prefix + "-", StringComparison.Ordinal))
            );
        }
        return all;
    }

    private static (ContainerProgram?, string?) Build()
    {
        ContainerProgram program;
        try
        {
            program = ContainerProgram.Find(null);
        }
        catch (RocketMQSettingException e)
        {
            return (null, e.Message);
        }
        var server = Path.GetDirectoryName(Checkout.Program("src/RocketAspire.Server"))!;
        var start = new ProcessStartInfo(
            Path.Combine(Checkout.Root, "docker/build.sh"), ["--engine", program.Name, "--tag", Name, "--server", server]);
        var (code, output, errors) = RunningProgram.RunAsync(start, Limit, CancellationToken.None).GetAwaiter().GetResult();
        // 2: something is missing on this machine, and it says what.
        return code switch
        {
            0 => program.Run("run", "--rm", "--no-healthcheck", Name, "true") is { IsGood: false } run
                ? (null, $"{program.Name} can't run a container here: {run.Reason}")
                : (program, null),
            2 => (null, errors.Trim()),
            _ => throw new InvalidOperationException($"docker/build.sh ended with {code}: {output}{errors}"),
        };
    }
}
