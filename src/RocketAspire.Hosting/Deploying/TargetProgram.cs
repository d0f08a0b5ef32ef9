using RocketAspire.Hosting.Engines.Containers;

namespace RocketAspire.Hosting.Deploying;

/// <summary>Runs a command line. A test registers its own among the AppHost's services.</summary>
internal delegate Task<ContainerAnswer> CommandRunner(IReadOnlyList<string> words, Func<string, Task>? onLine, CancellationToken token);

/// <summary>The program through which a deployment reaches its target: docker, podman or kubectl, with its first arguments.</summary>
internal sealed record TargetProgram(CommandRunner Runner, IReadOnlyList<string> Words, CancellationToken Token)
{
    /// <summary>A first start pulls images, and the set-up starts a JVM for each change.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(30);

    /// <summary>Gets each line of the output while the program runs.</summary>
    public Func<string, Task>? OnLine { get; init; }

    public static async Task<ContainerAnswer> RunProcessAsync(
        IReadOnlyList<string> words, Func<string, Task>? onLine, CancellationToken token)
    {
        try
        {
            return await new ContainerProgram(words[0]).RunAsync(words.Skip(1), Limit, onLine, token).ConfigureAwait(false);
        }
        catch (RocketMQSettingException)
        {
            return new(-1, "", Missing(words[0]));
        }
    }

    public static string Missing(string program) => program + " is not in PATH";

    public static string[] Lines(string text) => text.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    public TargetProgram With(params IEnumerable<string> arguments) => this with { Words = [.. Words, .. arguments] };

    public Task<ContainerAnswer> AskAsync(params IEnumerable<string> arguments) => Runner([.. Words, .. arguments], OnLine, Token);

    /// <returns>What the program wrote to its output.</returns>
    /// <exception cref="RocketMQSettingException">It failed; the message has its last lines.</exception>
    public async Task<string> RunAsync(params IReadOnlyList<string> arguments)
    {
        var answer = await AskAsync(arguments).ConfigureAwait(false);
        if (answer.IsGood) return answer.Output;
        var last = Lines(answer.Output).TakeLast(2).Concat(Lines(answer.Error).TakeLast(3));
        throw new RocketMQSettingException(
            $"{string.Join(' ', [.. Words, .. arguments])} failed: {string.Join("; ", last)}", RocketMQSettingException.Machine);
    }
}
