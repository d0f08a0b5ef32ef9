namespace RocketAspire.Clusters.Doctor;

internal enum DoctorSeverity
{
    Ok,

    /// <summary>It works now, but may fail later.</summary>
    Warn,

    /// <summary>It doesn't work, or not as it was asked for.</summary>
    Fail,
}

/// <param name="Check">The name of the check, such as <c>address</c> or <c>store</c>.</param>
/// <param name="NextStep">What to do about it; empty when nothing is to be done.</param>
internal sealed record DoctorFinding(string Check, DoctorSeverity Severity, string Message, string NextStep = "")
{
    public static DoctorFinding Ok(string check, string message) => new(check, DoctorSeverity.Ok, message);

    public static DoctorFinding Warn(string check, string message, string nextStep) => new(check, DoctorSeverity.Warn, message, nextStep);

    public static DoctorFinding Fail(string check, string message, string nextStep) => new(check, DoctorSeverity.Fail, message, nextStep);
}
