using System.CommandLine;
using RocketAspire.Clusters.Settings;
using RocketAspire.Production.Adoption;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Tool.Connections;

namespace RocketAspire.Tool.Commands;

internal static class AdoptCommand
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);

    public static Command Create(ToolHost host, ConnectionOptions connection)
    {
        var folder = new Argument<string?>("folder")
        {
            Description = "For a stopped cluster: its settings files, in a subfolder for each host's address",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var target = TextOption.Of("--output-path", "DIR", "The folder to publish to later (default: that of the files)");
        var release = TextOption.Of("--release", "RELEASE", "The release that a stopped cluster runs, such as 5.3.3");
        var heap = TextOption.Of("--heap", "OPTIONS", "The heap of the brokers, such as \"-Xms8g -Xmx8g\"; no node tells it");
        var command = new Command("adopt", "Writes the record and the AppHost's lines for a cluster that was set up by hand")
        {
            folder, target, release, heap,
        };
        connection.AddTo(command);
        command.SetAction(async (line, token) =>
        {
            var (source, choice) = (line.GetValue(folder), connection.Read(line));
            if (source is not null && (choice.NameServers ?? choice.Context ?? choice.Cluster) is not null)
                throw ToolException.WrongArgument($"adopt reads either the files in {source} or a running cluster; leave one out");
            var path = FreeFolder(line.GetValue(target) ?? source);
            var options = HeapOf(line.GetValue(heap));
            var found = source is not null ? HandWrittenFiles.Read(source, line.GetValue(release))
                : await AskAsync(choice, line.GetValue(release), host, token);
            var cluster = new AdoptedCluster(found, options);
            if (source is null) CheckComplete(cluster.Record, path);
            Write(cluster, path, host.Output);
            return ToolExit.Success;
        });
        return command;
    }

    private static string FreeFolder(string? named)
    {
        if (named is null) throw ToolException.WrongArgument("--output-path DIR is missing; name a folder for the record");
        var path = Path.GetFullPath(named);
        return File.Exists(Path.Combine(path, OutputFolder.ListName)) || (Directory.Exists(path) && UnrecordedFolder.Read(path) is not null)
            ? throw ToolException.WrongArgument($"{path} has a published cluster, whose record stays; choose another --output-path")
            : path;
    }

    /// <summary>A running cluster doesn't show a stopped broker, so a second call would drop it from the record.</summary>
    private static void CheckComplete(ClusterRecord record, string path)
    {
        var earlier = FormerFolder.Open(path).Record?.Nodes ?? [];
        var missing = earlier.Where(node => !node.IsNameServer && record.Find(node.Name) is null).ToList();
        if (missing.Count == 0) return;
        throw new ToolException(ToolExit.Failed,
            $"the record in {path} has {RecordedNode.Names(missing)}, which the name servers don't list now; start what is stopped, or "
            + $"delete {RecordFile.Name} if it is gone for good");
    }

    private static string? HeapOf(string? text) => text is null ? null
        : HeapOptions.AreSound(text) && HeapOptions.MaxBytes(text) > 0
            ? string.Join(' ', text.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        : throw ToolException.WrongArgument(
            $"--heap: '{text}' is not allowed; allowed: options of the JVM with -Xms at most -Xmx, such as \"-Xms8g -Xmx8g\"");

    private static async Task<FoundNodes> AskAsync(ConnectionChoice choice, string? release, ToolHost host, CancellationToken token)
    {
        var named = FoundNodes.ReleaseOf(release);
        var chosen = (choice with { Timeout = choice.Timeout ?? RequestTimeout }).Resolve(host);
        await using var session = (chosen with { Cluster = null }).Open();
        var found = await new ClusterSurvey(session, chosen.Cluster, token).RunAsync();
        if (named is not null && found.Release is { } running && running != named)
            found.Refuse($"--release {named}", $"the brokers run {running}; leave the option out");
        return found;
    }

    private static void Write(AdoptedCluster cluster, string path, TextWriter output)
    {
        var (record, file) = (cluster.Record, Path.Combine(path, RecordFile.Name));
        Directory.CreateDirectory(path);
        File.WriteAllText(file, RecordFile.Write(record));
        output.WriteLine($"{record.Name} is recorded in {file}:");
        foreach (var node in record.Nodes) output.WriteLine($"  {node.Name} ({node.Role}) at {node.Address}");
        foreach (var (host, home) in record.Homes) output.WriteLine($"  {host} has RocketMQ in {home}");
        foreach (var defect in cluster.Defects) output.WriteLine("WARNING: " + defect);
        foreach (var remark in cluster.Remarks) output.WriteLine("not expressed: " + remark);
        output.WriteLine("Put these lines into your AppHost, with using RocketAspire.Hosting.Publishing:");
        output.WriteLine($"\n{cluster.AppHostLines()}\n".ReplaceLineEndings(output.NewLine));
        output.WriteLine("next: "
            + PublishedOutput.NextStepIn("rocketmq verify {folder}, then publish with --publish hosts --output-path {folder}", path));
    }
}
