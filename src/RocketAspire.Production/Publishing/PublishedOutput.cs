using RocketAspire.Hosting;
using RocketAspire.Platform;
using RocketAspire.Production.Publishing.Records;

namespace RocketAspire.Production.Publishing;

internal static class PublishedOutput
{
    /// <param name="shown">The folder as the user gave it, for messages.</param>
    /// <param name="clusters">Each with its name, and with the step that makes its files for a folder.</param>
    /// <exception cref="RocketMQSettingException">A cluster is refused, or the folder can't be used; nothing was written.</exception>
    public static void Write(
        string shown,
        string folder,
        IReadOnlyList<(string Name, Func<FormerFolder, PublishedCluster> Make)> clusters,
        TextWriter output
    )
    {
        shown = "--output-path " + shown;
        var folders = FoldersOf(shown, folder, [.. clusters.Select(static cluster => cluster.Name)]);
        var all = clusters.Zip(folders, (cluster, former) =>
        {
            var content = cluster.Make(former);
            var name = former.Path == folder ? shown : $"{shown}/{cluster.Name}";
            return (cluster.Name, former.Path, Content: content, Folder: new OutputFolder(name, former, content.Files));
        }).ToList();
        foreach (var (name, root, content, writer) in all)
        {
            writer.Write();
            output.WriteLine($"{name} is written to {root}:");
            foreach (var line in content.Summary) output.WriteLine("  " + line);
            output.WriteLine("next: " + NextStepIn(content.NextStep, root));
        }
    }

    internal static string NextStepIn(string step, string folder) =>
        string.Join(' ', step.Split(' ').Select(word => WithFolder(word, folder)));

    /// <summary>One cluster has the folder for itself, and several have one each in it. A published cluster stays where it is.</summary>
    private static List<FormerFolder> FoldersOf(string shown, string folder, List<string> names)
    {
        var root = FormerFolder.Open(folder);
        var own = names.ConvertAll(name => FormerFolder.Open(Path.Combine(folder, name)));
        var hasOwn = own.Exists(static one => one.Record is not null);
        if (names.Count == 1)
        {
            var isInRoot = root.Record?.Name == names[0] + "-cluster";
            return hasOwn && !isInRoot ? own : [root];
        }

        if (root.Record is null)
        {
            if (!hasOwn && !OutputFolder.IsEmpty(folder)) throw OutputFolder.NotOurs(shown);
            return own;
        }

        var first = names.FindIndex(name => name + "-cluster" == root.Record.Name);
        if (first < 0 || own[first].Record is not null)
        {
            throw new RocketMQSettingException(
                $"{shown}: has the files of {root.Record.Name}, and the AppHost has {names.Count} clusters; move the files into a "
                + "subfolder with the name of their cluster");
        }

        own[first] = root;
        return own;
    }

    private static string WithFolder(string word, string folder)
    {
        if (!word.Contains("{folder}", StringComparison.Ordinal)) return word;
        var path = word.TrimEnd(',');
        return Shell.Word(path.Replace("{folder}", folder, StringComparison.Ordinal)) + word[path.Length..];
    }
}
