using System.CommandLine;
using RocketAspire.Clusters.Doctor;
using RocketAspire.Clusters.Lint;
using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Production;
using RocketAspire.Production.Publishing;
using RocketAspire.Tool.Local;
using RocketAspire.Tool.Mcp;
using RocketAspire.Tool.Output;

namespace RocketAspire.Tool.Commands;

/// <summary><c>lint</c>, <c>doctor</c> and <c>publish</c>, with the results and exit codes of the AppHost's switches.</summary>
internal static class CheckCommands
{
    public static Command Lint(ToolHost host, Option<string> output)
    {
        var paths = new Argument<string[]>("path") { Description = "Files, or folders with .properties and .conf files", Arity = new(1, 1000) };
        var command = new Command("lint", "Checks settings files of brokers and name servers") { paths, output };
        command.SetAction(line =>
        {
            var (remarks, files) = LintCommand.Check(line.GetValue(paths)!, Path.GetFullPath);
            if (line.GetValue(output) != RootCommands.Json) return LintCommand.Report(remarks, files, host.Output);
            var table = new AnswerTable("", "file", "line", "severity", "setting", "message");
            foreach (var one in remarks) table.Add(one.File, one.Line, one.Severity.ToString().ToLowerInvariant(), one.Key, one.Message);
            host.Output.WriteLine(JsonText.Of(table));
            return LintCommand.HasFailed(remarks) ? ToolExit.Failed : ToolExit.Success;
        });
        return command;
    }

    public static Command Doctor(ToolHost host, ConnectionOptions connection, Option<string> output)
    {
        var command = new Command("doctor", "Examines a running cluster and says what to do about each problem") { output };
        connection.AddTo(command, seesAllClusters: true);
        command.SetAction(async (line, cancellationToken) =>
        {
            await using var session = connection.Read(line).Resolve(host).Open();
            var findings = await DoctorCommand
                .ExamineAsync(session.Connection, session.Admin.Calls.Scope, host.Errors.WriteLine, cancellationToken);
            return Report(findings, "doctor", host, asJson: line.GetValue(output) == RootCommands.Json);
        });
        return command;
    }

    public static Command Publish(ToolHost host)
    {
        var kind = new Argument<string>("kind") { Description = string.Join(", ", RocketMQSettings.PublishTargets) };
        foreach (var target in RocketMQSettings.PublishTargets) kind.CompletionSources.Add(target);
        var command = new Command("publish", "Writes a cluster of Apache RocketMQ for production") { kind };
        var settings = new SettingOptions(command, ToolCommands.Publish);
        command.SetAction(line =>
        {
            var given = settings.Read(line, new GivenSetting("publish", "publish", line.GetValue(kind)!));
            var request = PublishRequest.From(given)!;
            var plan = LocalPlan.Of(given, ClusterPlan.DefaultTopology);
            var publisher = new ToolPublisher(request, plan, LocalPlan.TopicsOf(given), host.Variable);
            var folder = Path.GetFullPath(request.OutputPath);
            PublishedOutput.Write(request.OutputPath, folder, [(LocalPlan.ClusterName, publisher.Into)], host.Output);
            return ToolExit.Success;
        });
        return command;
    }

    /// <summary>Prints the findings of <c>doctor</c> or <c>verify</c>, and returns the exit code.</summary>
    public static int Report(IReadOnlyList<DoctorFinding> findings, string command, ToolHost host, bool asJson)
    {
        if (asJson) host.Output.WriteLine(JsonText.Of(DoctorOperation.ToTable(findings)));
        else
            foreach (var text in DoctorReport.Lines(findings, command: command)) host.Output.WriteLine(text.TrimEnd());
        return DoctorReport.HasFailed(findings) ? ToolExit.Failed : ToolExit.Success;
    }
}
