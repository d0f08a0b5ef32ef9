using RocketAspire.Platform;
using RocketAspire.Protocol.Input;

namespace RocketAspire.Tool.Connections;

/// <summary>The file <c>contexts.json</c>. It can hold secrets, so only its user may read it.</summary>
internal sealed class ContextFile(string folder)
{
    private readonly string _path = Path.Combine(folder, "contexts.json");

    /// <exception cref="ToolException">The file can't be read.</exception>
    public SavedContexts Read()
    {
        try
        {
            var read = Parse().Read(SavedContextsJson.Default.SavedContexts);
            // The generated reader leaves null for a key that the file doesn't have.
            return new SavedContexts { Current = read?.Current, Contexts = new(read?.Contexts ?? [], StringComparer.Ordinal) };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            throw Unusable(e);
        }
    }

    /// <summary>Replaces the file in one step, so that a command beside this one never reads half of it. Comments stay.</summary>
    /// <exception cref="ToolException">The file can't be written.</exception>
    public void Write(SavedContexts contexts)
    {
        var next = $"{_path}.{Environment.ProcessId}";
        try
        {
            Directory.CreateDirectory(folder);
            var content = Parse().With(contexts, SavedContextsJson.Default.SavedContexts);
            using (var file = SystemFiles.Current.CreatePrivateFile(next)) file.Write(content);
            SystemFiles.Current.Replace(next, _path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            throw Unusable(e);
        }
    }

    private WrittenJson Parse()
    {
        if (!File.Exists(_path)) return WrittenJson.None;
        using var file = File.OpenRead(_path);
        return WrittenJson.Parse(file);
    }

    private ToolException Unusable(Exception e)
    {
        var why = e is InvalidDataException ? e.Message : $"{e.Message.ReplaceLineEndings(" ")}; repair or delete the file";
        return new(ToolExit.WrongArguments, $"the contexts in {_path} can't be used: {why}", e);
    }
}
