using RocketAspire.Hosting.Workarounds;

namespace RocketAspire.Hosting.Engines.Containers;

/// <param name="Name">With registry and tag.</param>
/// <param name="IsHere">Whether it needs no pull.</param>
/// <param name="IsOurs">Whether it contains our engine, which takes additional arguments.</param>
internal sealed record ContainerImage(string Name, bool IsHere, bool IsOurs)
{
    /// <summary>Written by docker/Containerfile.</summary>
    private const string Label = "rocketaspire.engine";

    private static readonly TimeSpan PullLimit = TimeSpan.FromMinutes(20);

    public static ContainerImage Look(ContainerProgram program, string name)
    {
        var answer = program.Run("image", "inspect", "--format", $"{{{{index .Config.Labels \"{Label}\"}}}}", name);
        var hasLabel = answer.Output.Trim() is not ("" or "<no value>");
        return new(name, IsHere: answer.IsGood, IsOurs: answer.IsGood && hasLabel);
    }

    /// <param name="setting">The setting that the error message names.</param>
    public async Task PullIfMissingAsync(ContainerProgram program, string setting, CancellationToken cancellationToken)
    {
        if (IsHere) return;
        var isLocalName = Name.StartsWith("localhost/", StringComparison.Ordinal);
        if (isLocalName)
        {
            throw new RocketMQSettingException(
                $"{setting}: there is no image {Name} on this machine; build it (docker/build.sh for our own), or name another one"
            );
        }
        await Terminal.Out.WriteLineAsync($"{program.Name} pulls {Name}; the first time this takes a while.").ConfigureAwait(false);
        var answer = await program.RunAsync(["pull", "--quiet", Name], PullLimit, cancellationToken).ConfigureAwait(false);
        if (!answer.IsGood)
        {
            throw new RocketMQSettingException(
                $"{setting}: the image {Name} is not on this machine and can't be pulled: {answer.Reason}; name one that is here, or a "
                    + $"registry that has it with --image-registry"
            );
        }
    }
}
