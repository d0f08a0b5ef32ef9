using System.Text.RegularExpressions;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Hosting.Messages;

namespace RocketAspire.Hosting.Survival;

/// <summary>Reads the services' errors without those that a right service also logs during the check's faults.</summary>
internal static partial class FaultNoise
{
    /// <summary>Call it before their next start, at which Aspire drops their logs.</summary>
    public static Task<string> ErrorsBeforeCrashAsync(SurvivalScope scope, IEnumerable<IResource> crashed) =>
        ApplicationReport.ErrorsAsync(crashed, scope.Host, " before its crash", Ignored(scope));

    public static Task<string> ErrorsAsync(SurvivalScope scope) =>
        ApplicationReport.ErrorsAsync(ApplicationReport.ProgramsOf(scope.Host), scope.Host, "", Ignored(scope));

    /// <summary>Also has the cluster's time line, for a round that couldn't run.</summary>
    public static Task<string> ReportAsync(SurvivalScope scope) =>
        ApplicationReport.ReadAsync(scope.Cluster.Resource, scope.Host, Ignored(scope));

    /// <summary>The application has passed the earlier rounds, so their errors explain nothing.</summary>
    private static IgnoredErrors Ignored(SurvivalScope scope) => new(Expected(), scope.FaultBegan);

    /// <summary>
    /// What our client and outbox say about brokers that are dead, hold a group or have lost their disk; a handler that has rightly passed
    /// a failed send on; health checks; and the attempts of a resilience pipeline.
    /// </summary>
    [GeneratedRegex(
        "subscription group no permission|The client tries again|and keeps trying: |refused the heartbeat|did not take back message"
        + "|Another consumer has locked queue|message trace entries|still waits for its queues|has lost the messages of queue"
        + "|lies beyond the end of queue|The relay tries them|may miss checks of its transactions"
        + "|The handler failed for message .* follows in .*RocketMQSendException"
        + "|Health check |Execution attempt\\. |Resilience event occurred\\. ")]
    private static partial Regex Expected();
}
