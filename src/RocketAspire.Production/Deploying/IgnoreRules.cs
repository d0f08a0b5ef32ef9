using RocketAspire.Production.Publishing;

namespace RocketAspire.Production.Deploying;

/// <summary>Keeps a cluster's secrets out of what Helm and git take from the application's output folder.</summary>
internal static class IgnoreRules
{
    // The steps of several clusters run at the same time.
    private static readonly Lock Gate = new();

    /// <summary>Aspire writes the application's chart to the output folder itself, and Helm packs each file below it.</summary>
    public static void ForChart(string clusterFolder)
    {
        Add(clusterFolder, ".helmignore", $"/{Path.GetFileName(clusterFolder)}/");
        Add(clusterFolder, ".helmignore", $"/{Path.GetFileName(clusterFolder)}.*/");
    }

    /// <summary>A deployment writes the services' secrets to these files of Aspire, beside a folder that users commit.</summary>
    public static void ForServiceSecrets(string clusterFolder)
    {
        Add(clusterFolder, ".gitignore", ".env.*");
        Add(clusterFolder, ".gitignore", "values.*.yaml");
    }

    /// <summary>Keeps the rules that the file has.</summary>
    private static void Add(string clusterFolder, string fileName, string rule)
    {
        var output = Path.GetDirectoryName(clusterFolder)!;
        var file = Path.Combine(output, fileName);
        lock (Gate)
        {
            var (text, encoding) = UserText.Read(file);
            if (text.Split('\n', StringSplitOptions.TrimEntries).Contains(rule)) return;
            var separator = text.Length == 0 || text.EndsWith('\n') ? "" : "\n";
            Directory.CreateDirectory(output);
            File.WriteAllBytes(file, encoding.GetBytes($"{text}{separator}{rule}\n"));
        }
    }
}
