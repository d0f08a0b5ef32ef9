using System.Text;
using RocketAspire.Production.Publishing.Hosts;

namespace RocketAspire.Production.Publishing.Containers;

/// <summary>Puts files into a container's variables, so that it starts without a folder of the machine that has made it.</summary>
/// <remarks>
/// A container then restarts with the files of its revision, on each engine and without a checkout. A shared volume would give a rebooted
/// node the settings of a later publish. <c>docker inspect</c> shows the variables, with the secrets and, in the container prepare, the TLS
/// keys.
/// </remarks>
internal static class CarriedFiles
{
    /// <summary>Where <c>unpack.sh</c> writes them. The image's user can't write to <see cref="ContainerFiles.ConfigFolder"/>.</summary>
    public const string Folder = "/tmp" + ContainerFiles.ConfigFolder;

    private const string ScriptVariable = "ROCKETMQ_UNPACK";

    /// <summary>Linux limits one variable to 128 KB, and some engines a line of an environment file to 64 KB.</summary>
    private const int PartBytes = 45_000;

    /// <summary>A command that unpacks the files, and then runs the given one.</summary>
    public static string[] Before(params string[] command) =>
        ["sh", "-c", $"echo ${ScriptVariable} | base64 -d >/tmp/unpack.sh && . /tmp/unpack.sh", "sh", .. command];

    public static IEnumerable<(string Name, string Value)> Variables(IEnumerable<(string Name, string Text)> files)
    {
        var script = Convert.ToBase64String(Encoding.UTF8.GetBytes(HostScripts.Read("Containers.unpack.sh")));
        var parts =
            from file in files
            from part in Encoding.UTF8.GetBytes(file.Text).Chunk(PartBytes).DefaultIfEmpty([])
            select $"{file.Name}:{Convert.ToBase64String(part)}";
        return parts.Select(static (part, index) => ($"ROCKETMQ_FILE_{index + 1}", part)).Prepend((ScriptVariable, script));
    }
}
