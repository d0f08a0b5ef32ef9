using System.Collections.Concurrent;
using RocketAspire.TestSupport;

namespace RocketAspire.EarlierReleases.Long.Tests.Commands;

/// <summary>What scripts and people rely on in our programs. <c>Commands/*/*.txt</c> says what each release answers.</summary>
public sealed class CommandLineTests
{
    public static TheoryData<string, string> Transcripts => Releases.Baselines(nameof(Commands));

    [Theory]
    [MemberData(nameof(Transcripts))]
    public async Task Programs_answer_as_the_release_does(string release, string name)
    {
        var transcript = Transcript.Read(PathOf(release, name));
        if (!OperatingSystem.IsLinux()) transcript = WithoutContexts(transcript);
        // Wine has no git for Windows.
        if (Wine.IsInUse)
            transcript = new([.. transcript.Steps.Where(static step => !step.Line.Contains(" -- git ", StringComparison.Ordinal))]);
        Assert.NotEmpty(transcript.Commands);

        var said = await RunAsync(transcript, Executables.Today);

        var changed = transcript.Commands.Select(command => (command.Line, Differences: Difference.Find(command, said[command])))
            .Where(static command => command.Differences.Count > 0)
            .SelectMany(static command => command.Differences.Prepend(command.Line)).ToList();
        Assert.True(changed.Count == 0, $"Since {release} these have changed (- then, + now):\n{string.Join('\n', changed)}");
    }

    [Theory]
    [InlineData("""{"a":1}""", """{"a":2,"b":"new"}""", true)]
    [InlineData("""{"a":null}""", """{"a":"known"}""", true)]
    [InlineData("""{"a":null}""", "{}", false)]
    [InlineData("""{"a":1}""", """{"a":"1"}""", false)]
    [InlineData("""{"a":1}""", """[{"a":1}]""", false)]
    [InlineData("""[{"a":{"b":true}}]""", """[{"a":{"c":true}}]""", false)]
    [InlineData("""{"a":1}""", """{"a":1} done""", false)]
    public void Json_may_gain_fields_and_change_values_but_keeps_names_and_types(string released, string today, bool isKept)
    {
        var command = new Step($"$ command # {Difference.Fields}", [.. JsonFields.Shortest([.. JsonFields.Of(released)])]);

        Assert.Equal(isKept, Difference.Find(command, [.. JsonFields.Of(today)]).Count == 0);
    }

    [Theory]
    [InlineData("+ a.properties", "+ b.properties")]
    [InlineData("|   a.properties: |", "|   b.properties: |")]
    public void Two_nodes_that_swap_their_roles_differ(string first, string second)
    {
        var command = new Step("$ publish # keeps files and settings", [first, "| brokerId=0", second, "| brokerId=1"]);

        Assert.Empty(Difference.Find(command, [second, "| brokerId=1", "| newKey=1", first, "| brokerId=0"]));
        Assert.Equal(2, Difference.Find(command, [first, "| brokerId=1", second, "| brokerId=0"]).Count);
    }

    /// <summary>Runs the commands of the release's transcripts with its programs, and writes down what they say.</summary>
    [Fact(Explicit = true)]
    public async Task Record_commands()
    {
        var paths = Releases.Texts(nameof(Commands), Releases.Recorded).Select(static name => PathOf(Releases.Recorded, name)).ToList();
        Assert.NotEmpty(paths);
        foreach (var path in paths)
        {
            var transcript = Transcript.Read(path);
            var said = await RunAsync(transcript, Executables.Released);
            var steps = transcript.Steps
                .Select(step => said.TryGetValue(step, out var lines) ? step with { More = Difference.Promised(step, lines) } : step);
            new Transcript([.. steps]).Write(path);
        }
    }

    /// <summary>
    /// Only on Linux does a variable move the tool's file of contexts. Elsewhere the commands would change the file of the user who runs
    /// the tests, or ask the cluster that it names.
    /// </summary>
    private static Transcript WithoutContexts(Transcript transcript)
    {
        if (!transcript.Commands.Any(static command => command.Line.Contains("RocketAspire.Tool", StringComparison.Ordinal)))
            return transcript;
        var file = Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.ApplicationData), "rocketmq", "contexts.json");
        Assert.SkipWhen(File.Exists(file), $"the tool would use the contexts in {file}");
        return new([.. transcript.Steps.Where(static step => !step.Line.Contains("context", StringComparison.Ordinal)
            && !step.More.Any(static line => line.Contains("wins over the current context", StringComparison.Ordinal)))]);
    }

    /// <summary>Runs the commands of each stage side by side, and returns what each said.</summary>
    private static async Task<IReadOnlyDictionary<Step, IReadOnlyList<string>>> RunAsync(Transcript transcript, Executables programs)
    {
        using var runner = new CommandRunner(programs, transcript);
        await runner.StartServersAsync();
        var said = new ConcurrentDictionary<Step, IReadOnlyList<string>>(ReferenceEqualityComparer.Instance);
        // One more than there are processors, since programs wait for each other and the disk.
        var limit = new ParallelOptions { MaxDegreeOfParallelism = Environment.ProcessorCount + 1 };
        foreach (var stage in transcript.Stages)
            await Parallel.ForEachAsync(stage, limit, async (command, _) => said[command] = await runner.RunAsync(command));

        return said;
    }

    private static string PathOf(string release, string name) => Path.Combine(Releases.Folder(nameof(Commands), release), name + ".txt");
}
