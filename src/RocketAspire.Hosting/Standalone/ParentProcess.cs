using System.Diagnostics;
using RocketAspire.Platform;

namespace RocketAspire.Hosting.Standalone;

internal static class ParentProcess
{
    private const string DotnetRun = "dotnet";

    /// <summary>The id of <c>dotnet run</c>; null when something else started the AppHost, which may outlive that.</summary>
    /// <remarks>Null on Windows too, where <c>dotnet run</c> puts the AppHost into a job that ends with it.</remarks>
    public static int? DotnetRunId()
    {
        if (SystemProcesses.Current.ParentId is not { } id) return null;
        try
        {
            using var parent = Process.GetProcessById(id);
            return parent.ProcessName == DotnetRun ? id : null;
        }
        catch (ArgumentException)
        {
            return null;
        }
    }
}
