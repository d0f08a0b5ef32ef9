using System.Text.Json;
using RocketAspire.Platform;
using RocketAspire.Protocol.Input;

namespace RocketAspire.Tool.Connections;

/// <summary>The file <c>contexts.json</c>. It can hold secrets, so only its user may read it.</summary>
internal sealed class ContextFile(string folder)
{
    private readonly string _path = Path.Combine(folder, "contexts.json");

    public SavedContexts Read()
    {
        try
        {
            var read = Parse().Read(SavedContextsJson.Default.SavedContexts) ?? new SavedContexts();
            // The serializer lets null pass as an entry.
            var contexts = read.Contexts.Where(static one => one.Value is not null).ToDictionary();
            return read with { Contexts = new(contexts, StringComparer.Ordinal) };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            throw Unusable(e);
        }
    }

    /// <summary>Replaces the file in one step, so that a command beside this one never reads half of it. Comments stay.</summary>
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
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or JsonException)
        {
            throw Unusable(e);
        }
    }

    private WrittenJson Parse() => new(File.Exists(_path) ? EditedFile.ReadBytes(_path, WrittenJson.MaxBytes) : []);

    private ToolException Unusable(Exception e)
    {
        var why = e is InvalidDataException ? e.Message : $"{e.Message.ReplaceLineEndings(" ")}; repair or delete the file";
        return new(ToolExit.WrongArguments, $"the contexts in {_path} can't be used: {why}", e);
    }
}
