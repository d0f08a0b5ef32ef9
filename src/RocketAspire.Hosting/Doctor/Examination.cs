using System.Globalization;
using RocketAspire.Clusters.Doctor;
using RocketAspire.Clusters.Doctor.Replication;

namespace RocketAspire.Hosting.Doctor;

/// <summary>Makes sure that the doctor reports: an examination that throws or hangs is a finding too.</summary>
internal static class Examination
{
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(45) + CopyInterval.Longest;

    /// <param name="known">What is known before the examination.</param>
    /// <param name="examine">Returns all findings, the known one among them.</param>
    public static async Task<IReadOnlyList<DoctorFinding>> RunAsync(
        DoctorFinding known, Func<CancellationToken, Task<IReadOnlyList<DoctorFinding>>> examine, TimeProvider time,
        CancellationToken stopping)
    {
        using var limit = new CancellationTokenSource(Limit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, stopping);
        try
        {
            return await examine(either.Token).WaitAsync(either.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (!stopping.IsCancellationRequested)
        {
            var what = limit.IsCancellationRequested
                ? string.Create(CultureInfo.InvariantCulture, $"didn't end within {Limit.TotalSeconds:0} s")
                : $"ended with {e.GetType().Name}: {e.Message.ReplaceLineEndings(" ")}";
            return [known, DoctorFinding.Fail("doctor", $"the examination {what}", "look at what the nodes log, and run --doctor again")];
        }
    }
}
