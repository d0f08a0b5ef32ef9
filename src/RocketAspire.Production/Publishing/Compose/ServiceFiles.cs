using RocketAspire.Production.Publishing.Containers;

namespace RocketAspire.Production.Publishing.Compose;

/// <summary>
/// The settings and scripts of one Compose service. It mounts them from the folder, or carries them: Compose then reads an environment
/// file on the machine that creates the container.
/// </summary>
internal sealed class ServiceFiles(string service, bool isCarried, IReadOnlyList<PublishedFile> files)
{
    /// <summary>Null for mounted files.</summary>
    public string? EnvironmentPath => isCarried && files.Count > 0 ? $"carried/{service}.env" : null;

    // The option z lets the container read the file on a machine with SELinux.
    public IEnumerable<string> Mounts =>
        isCarried ? [] : files.Select(static file => $"./{file.Path}:{ContainerFiles.ConfigFolder}/{Path.GetFileName(file.Path)}:ro,z");

    /// <summary>The files themselves, which readers and nodes of an earlier publish need, and the environment file.</summary>
    public IEnumerable<PublishedFile> Published => EnvironmentPath is { } path ? [.. files, Environment(path)] : files;

    /// <summary>Points a command at the place where the running container has its files.</summary>
    public string[] Locate(string[] command) => isCarried
        ? [.. command.Select(static word => word.Replace(ContainerFiles.ConfigFolder, CarriedFiles.Folder, StringComparison.Ordinal))]
        : command;

    /// <summary>Makes a command the container's first one.</summary>
    public string[] Start(params string[] command)
    {
        var words = EnvironmentPath is null ? command : CarriedFiles.Before(Locate(command));
        // Compose would replace a variable behind a single dollar sign.
        return [.. words.Select(static word => word.Replace("$", "$$", StringComparison.Ordinal))];
    }

    private PublishedFile Environment(string path)
    {
        var variables = CarriedFiles.Variables(files.Select(static file => (Path.GetFileName(file.Path), file.Text)));
        var lines = string.Concat(variables.Select(static pair => $"{pair.Name}={pair.Value}\n"));
        var header = $"# Copies of {string.Join(", ", files.Select(static file => file.Path))}, in Base64.\n";
        return new(path, header + lines) { IsPrivate = files.Any(static file => file.IsPrivate) };
    }
}
