using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using System.Text.RegularExpressions;

namespace RocketAspire.Testing.Hosts;

/// <summary>Finds the folder with a program's appsettings.json. The test's output folder has only one such file for all programs.</summary>
internal static partial class ProjectFolder
{
    // From bin/Debug/net10.0 of a test project up to its solution, and from there down to a project.
    private const int MaxLevelsUp = 6;
    private const int MaxLevelsDown = 3;
    private const string RuntimeConfig = ".runtimeconfig.json";

    /// <param name="program">The type that has the entry point.</param>
    /// <param name="output">The test's output folder.</param>
    /// <param name="warn">Learns that the project is missing, and that the output may have another program's settings.</param>
    public static string Of(Type program, string output, Action<string> warn) =>
        BySource(program) ?? ByName(program.Assembly.GetName().Name!, output, warn);

    /// <summary>For a program whose symbols are missing or name the paths of another machine.</summary>
    public static string ByName(string assembly, string output, Action<string> warn)
    {
        var search = new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = MaxLevelsDown };
        var folder = new DirectoryInfo(output);
        for (var level = 0; level <= MaxLevelsUp && folder?.Parent is not null; level++, folder = folder.Parent)
        {
            var project = Projects(folder, search).FirstOrDefault(file => AssemblyNameOf(file) == assembly);
            if (project is not null) return project.DirectoryName!;
            if (Path.Exists(Path.Combine(folder.FullName, ".git"))) break;
        }

        var other = Directory.EnumerateFiles(output, "*" + RuntimeConfig)
            .Select(static file => Path.GetFileName(file)[..^RuntimeConfig.Length])
            .FirstOrDefault(name => name != assembly && name != Assembly.GetEntryAssembly()?.GetName().Name);
        if (other is null || !Directory.EnumerateFiles(output, "appsettings*.json").Any()) return output;
        warn($"The run can't find the project of {assembly}, and the settings in {output} may be those of {other}. "
            + "Set the service's ContentRoot to the folder with its appsettings.json.");
        return output;
    }

    private static string? BySource(Type program)
    {
        if (SourceFileOf(program) is not { } source || !File.Exists(source)) return null;
        var folder = new FileInfo(source).Directory;
        while (folder is not null && !Projects(folder, new()).Any()) folder = folder.Parent;
        return folder?.FullName;
    }

    private static string? SourceFileOf(Type program)
    {
        const BindingFlags Declared =
            BindingFlags.DeclaredOnly | BindingFlags.Static | BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;
        var path = program.Assembly.Location;
        if (!File.Exists(path)) return null;
        using var image = new PEReader(File.OpenRead(path));
        using var symbols = SymbolsOf(image, path);
        if (symbols is null) return null;
        var reader = symbols.GetMetadataReader();
        // The code of an async method is in a nested type.
        return program.GetNestedTypes(Declared).Prepend(program).SelectMany(static type => type.GetMethods(Declared))
            .Select(method => reader.GetMethodDebugInformation(MetadataTokens.MethodDefinitionHandle(method.MetadataToken)).Document)
            .Where(static document => !document.IsNil)
            .Select(document => reader.GetString(reader.GetDocument(document).Name))
            .FirstOrDefault();
    }

    private static MetadataReaderProvider? SymbolsOf(PEReader image, string path)
    {
        try
        {
            image.TryOpenAssociatedPortablePdb(path, static file => File.Exists(file) ? File.OpenRead(file) : null, out var symbols, out _);
            return symbols;
        }
        catch (Exception e) when (e is BadImageFormatException or IOException)
        {
            return null;
        }
    }

    private static IEnumerable<FileInfo> Projects(DirectoryInfo folder, EnumerationOptions search) =>
        folder.EnumerateFiles("*.*proj", search).Where(static file => file.Extension is ".csproj" or ".fsproj" or ".vbproj");

    private static string AssemblyNameOf(FileInfo project)
    {
        var name = Path.GetFileNameWithoutExtension(project.Name);
        var declared = AssemblyNameElement().Match(File.ReadAllText(project.FullName));
        return declared.Success ? declared.Groups[1].Value.Trim().Replace("$(MSBuildProjectName)", name, StringComparison.Ordinal) : name;
    }

    [GeneratedRegex("<AssemblyName>([^<]+)</AssemblyName>")]
    private static partial Regex AssemblyNameElement();
}
