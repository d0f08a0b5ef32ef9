using System.ComponentModel;

namespace RocketAspire.Hosting.Doctor;

/// <summary>How bad a finding is.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum DoctorSeverity
{
    /// <summary>As it should be.</summary>
    Ok,

    /// <summary>It works now, but may fail later.</summary>
    Warn,

    /// <summary>It doesn't work, or not as it was asked for.</summary>
    Fail,
}

/// <summary>One thing that the doctor saw.</summary>
/// <param name="Check">The name of the check, such as <c>address</c> or <c>store</c>.</param>
/// <param name="Message">The finding and the node that it concerns, in one line.</param>
/// <param name="NextStep">What to do about it; empty when nothing is to be done.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DoctorFinding(string Check, DoctorSeverity Severity, string Message, string NextStep = "")
{
    public static DoctorFinding Ok(string check, string message) => new(check, DoctorSeverity.Ok, message);

    public static DoctorFinding Warn(string check, string message, string nextStep) => new(check, DoctorSeverity.Warn, message, nextStep);

    public static DoctorFinding Fail(string check, string message, string nextStep) => new(check, DoctorSeverity.Fail, message, nextStep);
}
