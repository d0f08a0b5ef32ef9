using RocketAspire.Protocol.Config;

namespace RocketAspire.Server;

/// <summary>A node's settings, as <c>-c</c> names them.</summary>
/// <param name="Pairs">As a clean file has them.</param>
/// <param name="Remarks">What was read otherwise than it is written.</param>
internal sealed record ConfigFile(PropertiesFile Pairs, IReadOnlyList<string> Remarks)
{
    private static readonly ConfigFile None = new(PropertiesFile.Empty, []);

    /// <summary>
    /// As .NET's images tell it. A container's network is a fence of its own, and on its loopback no client would reach the node: all its
    /// addresses are listened on, as Apache's does.
    /// </summary>
    private static bool IsInContainer => Environment.GetEnvironmentVariable("DOTNET_RUNNING_IN_CONTAINER") is "true" or "1";

    /// <exception cref="CommandException">The file isn't there or can't be read.</exception>
    public static ConfigFile Read(string command, string? path, SettingsCatalogue catalogue)
    {
        var file = path is null ? None : ReadFile(command, path, catalogue);
        return IsInContainer && file.Pairs.Get(BrokerConf.BindAddress.Name) is null
            ? file with { Pairs = file.Pairs.With(BrokerConf.BindAddress.Name, "0.0.0.0") } : file;
    }

    /// <exception cref="CommandException">It isn't there, is too large or can't be read.</exception>
    public static byte[] ReadBytes(string command, string path)
    {
        var full = Path.GetFullPath(path);
        try
        {
            if (Directory.Exists(full))
                throw new CommandException($"{command}: {path} is a folder, not a settings file");
            if (!File.Exists(full)) throw new CommandException($"{command}: there is no settings file {full}");
            return new FileInfo(full).Length <= SettingsFile.MaxBytes
                ? File.ReadAllBytes(full)
                : throw new CommandException($"{command}: {path} is larger than {SettingsFile.MaxBytes} bytes, so no settings file");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CommandException($"{command}: the settings file {path} can't be read: {e.Message}");
        }
    }

    private static ConfigFile ReadFile(string command, string path, SettingsCatalogue catalogue)
    {
        var content = ReadBytes(command, path);
        var file = SettingsFile.Read(content, catalogue);
        if (file.Failure is { } failure) throw new CommandException($"{command}: {path}: {failure}");
        var remarks = file.Remarks.Select(static remark => remark.ToString()).ToList();
        if (file.Pairs.Lines.Count == 0) remarks.Add("the file has no settings: the defaults are in force");
        return new ConfigFile(EarlierPlaces.Keep(file.Pairs, content, remarks), remarks);
    }

    /// <exception cref="CommandException">With the first error and how many more there are.</exception>
    public static void ThrowOnErrors(string command, string? path, IReadOnlyList<ConfProblem> problems)
    {
        var errors = problems.Where(static problem => problem.Severity == ConfSeverity.Error).ToList();
        if (errors.Count == 0) return;
        var rest = errors.Count > 1 ? $" (and {errors.Count - 1} more)" : "";
        throw new CommandException($"{command}: {path}: {errors[0]}{rest}");
    }

    /// <summary>One "key=value" a line, sorted.</summary>
    public static void Print(IEnumerable<KeyValuePair<string, string>> settings)
    {
        foreach (var (key, value) in settings) Console.Out.WriteLine($"{key}={value}");
    }
}
