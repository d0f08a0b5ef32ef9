using System.Runtime.InteropServices;

namespace RocketAspire.TestSupport;

/// <summary>What Wine lacks and Windows has. A test that needs it skips under Wine alone.</summary>
public static class Wine
{
    public const string NoCancelAtClose = "Wine doesn't cancel the pending calls of a closed socket";
    public const string NoCertificates = "Wine can't create certificates";
    public const string NoPasswordHashes = "Wine lacks the PBKDF2 that .NET hashes passwords with";
    public const string NoPortOwners = "Wine gives 0 for the process that has a port";
    public const string NoUnixSockets = "Wine has no Unix sockets";

    /// <summary>Whether this process runs under Wine, whose ntdll has a function that Microsoft's lacks.</summary>
    public static bool IsInUse { get; } =
        OperatingSystem.IsWindows() && NativeLibrary.TryGetExport(NativeLibrary.Load("ntdll.dll"), "wine_get_version", out _);
}
