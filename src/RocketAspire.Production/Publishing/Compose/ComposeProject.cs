using RocketAspire.Hosting;
using RocketAspire.Production.Publishing.Records;

namespace RocketAspire.Production.Publishing.Compose;

/// <summary>The name of a Compose project. Volumes are named after it, so a project with another name is an empty cluster.</summary>
/// <remarks>
/// A new folder names its project in the file. One that was published without the name stays so until the user gives it, because its
/// files may run from a folder of another name.
/// </remarks>
internal static class ComposeProject
{
    private const string Variable = "COMPOSE_PROJECT_NAME";

    private static readonly string[] FileNames = [ComposePublisher.FileName, "docker-compose.override.yml", "docker-compose.override.yaml"];

    /// <summary>Names a folder's files. Compose reads the user's override file by itself only when no file is named.</summary>
    public static IEnumerable<string> FileOptions(string folder) =>
        FileNames.Select(name => Path.Combine(folder, name)).Where(File.Exists).SelectMany(static file => (string[])["-f", file]);

    public static bool HasOverride(string folder) => FileNames.Skip(1).Any(name => File.Exists(Path.Combine(folder, name)));

    /// <summary>The name that Compose takes in this folder when its file names none.</summary>
    public static string OfFolder(string folder) => SecretsFile.Read(folder).GetValueOrDefault(Variable) ?? string.Concat(
        Path.GetFileName(Path.TrimEndingDirectorySeparator(folder)).ToLowerInvariant()
            .Where(static c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_')).TrimStart('-', '_');

    /// <param name="given">The name that the user gave; null: none.</param>
    /// <exception cref="RocketMQSettingException">The cluster would get other volumes.</exception>
    public static (string Name, bool IsPinned) Choose(string? given, FormerFolder former)
    {
        if (former.Path.Length == 0) return (given ?? "", given is not null);
        var (usual, recorded) = (OfFolder(former.Path), former.Record?.Project);
        if (former.Secrets.ContainsKey(Variable) && (given ?? (former.Record?.IsProjectPinned == true ? recorded : usual)) is { } named
            && named != usual)
        {
            throw new RocketMQSettingException($"{Variable} in .env is {usual}, and would win over the project {named}; remove that line");
        }

        // A deployment has used the recorded project, also when the file names none.
        if (former.Record is { IsProjectPinned: true } || (given is not null && former.Record is { CarriesFiles: true }))
        {
            return given is null || given == recorded ? (recorded!, true) : throw new RocketMQSettingException(
                $"--compose-project {given}: the volumes belong to the project {recorded}, and {given} would be an empty cluster; "
                + "leave the setting out, or publish a new cluster into another folder");
        }

        if (given is not null) return (given, true);
        if (former.Record is null) return (usual.Length > 0 ? usual : "rocketmq", true);
        return recorded is null || recorded == usual ? (usual, false) : throw new RocketMQSettingException(
            $"the cluster was published as the Compose project {recorded}, but in this folder Compose takes {usual} and its volumes; "
            + "publish with --compose-project NAME, and give the name that docker compose ls shows for the running cluster");
    }
}
