using System.Diagnostics;

namespace RocketAspire.TestSupport;

/// <summary>Programs of the machine that tests run to their end.</summary>
public static class Programs
{
    /// <summary>Some of them build a project, on a machine that does other things too.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(4);

    /// <summary>Skips the test, with the reason, where the machine lacks the program.</summary>
    public static void Need(string program, string reason) => Assert.SkipUnless(Has(program), $"{program} isn't installed: {reason}");

    public static bool Has(string program) =>
        (Environment.GetEnvironmentVariable("PATH") ?? "")
            .Split(Path.PathSeparator)
            .Any(folder => File.Exists(Path.Combine(folder, OperatingSystem.IsWindows() ? program + ".exe" : program)));

    public static Task<(int Code, string Output)> RunAsync(
        string folder, IReadOnlyDictionary<string, string>? environment, string program, params string[] args) =>
        RunAsync(Limit, folder, environment, program, args);

    public static async Task<(int Code, string Output)> RunAsync(
        TimeSpan time, string folder, IReadOnlyDictionary<string, string>? environment, string program, params string[] args)
    {
        var start = Command(folder, environment, program, args);
        var (code, output, errors) = await RunningProgram.RunAsync(start, time, TestContext.Current.CancellationToken);
        return (code, output + errors);
    }

    /// <param name="environment">Variables in addition to those of this process.</param>
    public static ProcessStartInfo Command(
        string folder, IReadOnlyDictionary<string, string>? environment, string program, params string[] args)
    {
        var start = new ProcessStartInfo(program, args) { WorkingDirectory = folder };
        foreach (var (key, value) in environment ?? new Dictionary<string, string>()) start.Environment[key] = value;
        return start;
    }
}
