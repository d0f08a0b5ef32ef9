using System.Collections.Concurrent;
using System.Reflection;
using Microsoft.Extensions.Hosting;

namespace RocketAspire.Testing.Hosts;

/// <summary>What makes a host of a service: a function of the test, or the entry point of a program.</summary>
internal sealed record ServiceDefinition(Func<string, IHost>? Create, MethodInfo? EntryPoint, RocketMQChaosServiceOptions? Options)
{
    // From bin/Debug/net10.0 of a test project up to its solution, and from there down to a project.
    private const int MaxLevelsUp = 6;
    private const int MaxLevelsDown = 3;

    private static readonly ConcurrentDictionary<string, string> ProjectFolders = new(StringComparer.Ordinal);

    public static ServiceDefinition Of(Func<string, IHost> create)
    {
        ArgumentNullException.ThrowIfNull(create);
        return new(create, null, null);
    }

    /// <exception cref="ArgumentException">The type's assembly is no program, or is the running test.</exception>
    public static ServiceDefinition Of(Type type, RocketMQChaosServiceOptions options) =>
        type.Assembly.EntryPoint is { } entryPoint && type.Assembly != Assembly.GetEntryAssembly()
            ? new(null, entryPoint, options)
            : throw new ArgumentException(
                $"{type.Name} is in {type.Assembly.GetName().Name}, which isn't the program of a service. Name a type of the service's own "
                + "project, such as one of its handlers.");

    /// <summary>Runs the program until it ends.</summary>
    public void RunProgram()
    {
        var name = EntryPoint!.Module.Assembly.GetName().Name!;
        if (Options!.ContentRoot is { } root && !Directory.Exists(root))
            throw new DirectoryNotFoundException($"The ContentRoot {Path.GetFullPath(root)} doesn't exist.");
        string[] arguments =
        [
            $"--applicationName={name}", $"--contentRoot={Path.GetFullPath(Options.ContentRoot ?? ProjectFolders.GetOrAdd(name, Find))}",
            .. Options.Settings.Select(static setting => $"--{setting.Key}={setting.Value}"),
        ];
        EntryPoint.Invoke(null, BindingFlags.DoNotWrapExceptions, null, EntryPoint.GetParameters().Length == 0 ? [] : [arguments], null);
    }

    /// <summary>The test's output folder has only one appsettings.json, however many programs the test references.</summary>
    private static string Find(string project)
    {
        var search = new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = MaxLevelsDown };
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        for (var level = 0; level <= MaxLevelsUp && folder?.Parent is not null; level++, folder = folder.Parent)
        {
            if (folder.EnumerateFiles(project + ".*proj", search).FirstOrDefault(IsProject) is { } file) return file.DirectoryName!;
            if (Path.Exists(Path.Combine(folder.FullName, ".git"))) break;
        }

        return AppContext.BaseDirectory;

        bool IsProject(FileInfo file) => Path.GetFileNameWithoutExtension(file.Name) == project;
    }
}
