using System.Globalization;
using RocketAspire.Clusters.Doctor.Checks;

namespace RocketAspire.Clusters.Doctor;

/// <summary>Runs all checks. Causes are reported before their consequences.</summary>
/// <remarks>Each check is a pure function from facts to findings, so tests give it any facts without a cluster.</remarks>
internal static class DoctorChecks
{
    private static readonly Func<ClusterFacts, IEnumerable<DoctorFinding>>[] All =
    [
        AddressCheck.Examine,
        AddressCheck.ExamineListenPorts,
        SidePortCheck.Examine,
        RegistrationCheck.Examine,
        WriteCheck.Examine,
        SettingsCheck.Examine,
        LiteCheck.Examine,
        StoreCheck.Examine,
        MemoryCheck.Examine,
        ClockCheck.Examine,
        ReplicationCheck.Examine,
        ReplicationCheck.ExamineReads,
        DefectCheck.Examine,
        GroupCheck.Examine,
        OffsetCheck.Examine,
    ];

    public static IReadOnlyList<DoctorFinding> Examine(ClusterFacts facts) => [.. All.SelectMany(check => check(facts))];

    /// <summary><c>1 broker</c>, <c>2 brokers</c>.</summary>
    public static string Count(long number, string one, string? many = null) =>
        string.Create(CultureInfo.InvariantCulture, $"{number} {(number == 1 ? one : many ?? one + "s")}");

    /// <summary>The first three names in brackets, after a space.</summary>
    public static string Examples(IEnumerable<string> names)
    {
        var all = names.Distinct().Order(StringComparer.Ordinal).ToList();
        return $" ({string.Join(", ", all.Take(3))}{(all.Count > 3 ? ", ..." : "")})";
    }

    /// <summary>The findings, or one that all is well when there are none and at least one node was asked.</summary>
    public static IEnumerable<DoctorFinding> OrOk(this IEnumerable<DoctorFinding> findings, string check, int asked, string message)
    {
        var any = false;
        foreach (var finding in findings)
        {
            any = true;
            yield return finding;
        }

        if (!any && asked > 0) yield return DoctorFinding.Ok(check, message);
    }
}
