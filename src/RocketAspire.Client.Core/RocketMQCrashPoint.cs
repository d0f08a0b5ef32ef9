using System.Runtime.CompilerServices;

namespace RocketAspire.Client;

/// <summary>Shows a chaos test where a service changes its data without Entity Framework Core.</summary>
public static class RocketMQCrashPoint
{
    /// <summary>
    /// Marks a point at which a chaos test may crash this instance of the service, such as the moment before or after a commit. Outside of
    /// such a test, the call does nothing.
    /// </summary>
    /// <param name="name">Names the point in the test's report.</param>
    /// <exception cref="OperationCanceledException">Only in a chaos test: the instance has crashed, here or earlier.</exception>
    public static void Mark([CallerMemberName] string name = "") => ClientScope.Current?.Mark(name);
}
