using System.Runtime.CompilerServices;

namespace RocketAspire.Client;

/// <summary>
/// Marks the places where a chaos test may crash a service. Use it where the service changes its data without Entity Framework Core.
/// </summary>
public static class RocketMQCrashPoint
{
    /// <summary>
    /// Marks a point at which a chaos test may crash this instance of the service, such as the moment before or after a commit. Outside of
    /// such a test, the call does nothing.
    /// </summary>
    /// <param name="name">
    /// The point's name in the test report. The default is the calling member's name. If it begins with "before commit", the test may fail
    /// the commit.
    /// </param>
    /// <exception cref="System.Data.Common.DbException">Only in a chaos test: the commit fails with a transient error.</exception>
    /// <exception cref="OperationCanceledException">Only in a chaos test: the instance has crashed, here or earlier.</exception>
    public static void Mark([CallerMemberName] string name = "") => ClientScope.Current?.Mark(name);
}
