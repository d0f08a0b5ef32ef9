using RocketAspire.Clusters.Doctor;
using RocketAspire.Tool.Operations;
using RocketAspire.Tool.Output;

namespace RocketAspire.Tool.Mcp;

/// <summary><c>rocketmq doctor</c> for assistants; the command itself has exit codes of its own.</summary>
internal static class DoctorOperation
{
    public static Operation Instance { get; } =
        new("cluster", "doctor", "Examines the cluster and tells what to do about each problem.", RunAsync);

    private static async Task<IAnswer> RunAsync(OperationCall call) =>
        ToTable(await DoctorCommand.ExamineAsync(call.Connection, call.Admin.Calls.Scope, static _ => { }, call.Token));

    public static AnswerTable ToTable(IEnumerable<DoctorFinding> findings)
    {
        var table = new AnswerTable("nothing was found", "check", "severity", "message", "nextStep");
        foreach (var one in findings) table.Add(one.Check, one.Severity.ToString().ToLowerInvariant(), one.Message, one.NextStep);
        return table;
    }
}
