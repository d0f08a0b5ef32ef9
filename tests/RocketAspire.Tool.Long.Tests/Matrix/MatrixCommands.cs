using System.Text;
using RocketAspire.Tool.Declarations;
using RocketAspire.Tool.Operations;

namespace RocketAspire.Tool.Long.Tests.Matrix;

/// <summary>Makes a row of each operation of the tool. The names of its required inputs select their values.</summary>
internal static class MatrixCommands
{
    /// <summary>Options without which an operation has nothing to do. Each entry is a row.</summary>
    private static readonly Dictionary<string, string[]> Options = new()
    {
        ["topic update"] = ["--queues 3"],
        ["group update"] = ["--consume off"],
        ["group why"] = ["--watch 5"],
        ["message find"] = ["", "--key key"],
        ["message show"] = ["--topic NAME"],
        ["message deliver"] = ["--topic NAME"],
        ["message resend"] = ["ID --topic NAME", "--all --group NAME --to-topic"],
        ["message copy"] = ["--to-topic NAME-other"],
        ["broker drain"] = ["--undo"],
        ["account create"] = ["--secret second-secret"],
        ["account update"] = ["--secret second-secret"],
        ["diff"] = ["--prefix none"],
    };

    public static IEnumerable<MatrixCall> All =>
        from operation in OperationCatalogue.All.Concat(DeclarationOperations.Operations)
        where !operation.IsEndless
        let name = $"{operation.Noun} {operation.Verb}".Trim()
        from options in Options.GetValueOrDefault(name, [""])
        select new MatrixCall($"{name} {options}".Trim(), operation.IsChange, (cell, state) => RunAsync(operation, options, cell, state))
        {
            NeedsClient = operation.Inputs.Any(static input => input.Name == "client"),
        };

    private static async Task<MatrixResult> RunAsync(Operation operation, string options, MatrixSubjects cell, MatrixState state)
    {
        List<string> line = [operation.Noun, operation.Verb];
        foreach (var input in operation.Inputs.Where(static one => one.IsRequired))
            line.AddRange(input.IsPositional ? "" : "--" + input.Name, ValueOf(operation, input, cell));
        line.AddRange(options.Replace("NAME", cell.Name).Replace("ID", cell.MessageId).Split(' '));
        if (operation.Inputs.Contains(Consent.Yes)) line.Add("--yes");
        line.AddRange(state.Expected.Select(static group => "--expect=" + group));
        line.AddRange("-n", string.Join(';', state.NameServers), "--timeout", $"{state.TimeoutSeconds}");
        line.AddRange("--access-key", state.Account.AccessKey, "--secret-key", state.Account.SecretKey);
        var (rows, written) = (new MemoryStream("{\"body\":\"x\"}"u8.ToArray()), new MemoryStream());
        var run = await ToolRun.OfAsync(
            host => host with { IsInputRedirected = true, OpenStreams = () => (rows, written) },
            [.. line.Where(static word => word != "")]);
        return new(run.ExitCode, run.Output + Encoding.UTF8.GetString(written.ToArray()), run.Errors);
    }

    private static string ValueOf(Operation operation, Input input, MatrixSubjects cell) => input.Name switch
    {
        _ when input.Subject == InputSubject.Broker => "broker-b",
        "topic" or "group" or "account" or "space" => operation.Verb == "create" ? cell.New : cell.Name,
        "new-group" => cell.Other,
        "client" => cell.Client,
        "id" => cell.MessageId,
        "key" => MatrixSubjects.Key,
        "resource" => MatrixSubjects.Resource,
        "queue" or "offset" or "body" or "value" or "replica" => "0",
        "to" => "end",
        "state" => "on",
        "setting" => operation.Noun == "broker" ? $"fileReservedTime={cell.Number}" : "orderMessageEnable=false",
        "file" => FileOf(cell),
        _ when input.Choices is [.., var last] => last,
        _ => throw new InvalidOperationException($"the matrix needs a value for {input.Name} of {operation.Noun} {operation.Verb}"),
    };

    private static string FileOf(MatrixSubjects cell)
    {
        var path = cell.Cluster.PathOf(cell.Name + ".yml");
        File.WriteAllText(path, $"topics:\n  - name: {cell.New}\ngroups:\n  - name: {cell.New}\n");
        return path;
    }
}
