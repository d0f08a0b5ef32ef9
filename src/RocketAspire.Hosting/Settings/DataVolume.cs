using System.Text.RegularExpressions;

namespace RocketAspire.Hosting.Settings;

/// <summary>
/// Data that outlives a run under a name instead of a path. Container engines have volumes for that, this machine has a folder. The folder
/// also holds the settings files of containers, and its lock keeps a second AppHost from the same volumes.
/// </summary>
internal static partial class DataVolume
{
    public static string FolderOf(string name) => Allowed().IsMatch(name)
        ? Path.Combine(
            Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData, Environment.SpecialFolderOption.DoNotVerify),
            "rocketaspire",
            "volumes",
            name
        )
        : throw new RocketMQSettingException(
            $"WithDataVolume: '{name}' can't be a volume's name; take letters, digits, dots, hyphens and underscores, a letter or digit first"
        );

    /// <summary>As Docker and Podman have it.</summary>
    [GeneratedRegex(@"^[a-zA-Z0-9][a-zA-Z0-9_.-]*\z")]
    private static partial Regex Allowed();
}
