using System.Globalization;

namespace RocketAspire.Clusters.Doctor;

internal static class DoctorReport
{
    public static IEnumerable<string> Lines(IReadOnlyList<DoctorFinding> findings, bool showsOk = true, string command = "doctor")
    {
        foreach (var finding in findings)
        {
            if (finding.Severity == DoctorSeverity.Ok && !showsOk) continue;
            foreach (var line in Lines(finding)) yield return line;
        }

        yield return string.Create(
            CultureInfo.InvariantCulture,
            $"{command}: {Count(findings, DoctorSeverity.Ok)} ok, {Count(findings, DoctorSeverity.Warn)} to watch, "
                + $"{Count(findings, DoctorSeverity.Fail)} failed"
        );
    }

    public static IEnumerable<string> Lines(DoctorFinding finding)
    {
        yield return $"{Word(finding.Severity),-5} {finding.Check,-12} {finding.Message}";
        if (finding.NextStep.Length > 0) yield return $"{"",-5} {"",-12} → {finding.NextStep}";
    }

    public static bool HasFailed(IEnumerable<DoctorFinding> findings) => findings.Any(static f => f.Severity == DoctorSeverity.Fail);

    private static string Word(DoctorSeverity severity) =>
        severity switch
        {
            DoctorSeverity.Ok => "ok",
            DoctorSeverity.Warn => "warn",
            _ => "FAIL",
        };

    private static int Count(IEnumerable<DoctorFinding> findings, DoctorSeverity severity) => findings.Count(f => f.Severity == severity);
}
