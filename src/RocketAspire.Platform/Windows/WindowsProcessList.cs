using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace RocketAspire.Platform.Windows;

/// <summary>Lists the processes with their parents, which .NET doesn't report.</summary>
[SupportedOSPlatform("windows")]
internal static partial class WindowsProcessList
{
    private const uint OfProcesses = 0x2;

    // PROCESSENTRY32W in units of four bytes. It has one field of a pointer's size, which lies between the two ids.
    private const int IdAt = 2;
    private static readonly int ParentAt = Environment.Is64BitProcess ? 8 : 6;
    private static readonly int EntryLength = Environment.Is64BitProcess ? 142 : 139;

    /// <exception cref="InvalidOperationException">Windows refuses the list.</exception>
    public static List<(int Id, int Parent)> Read()
    {
        using var snapshot = CreateSnapshot(OfProcesses, 0);
        if (snapshot.IsInvalid) throw new InvalidOperationException($"processes can't be listed: {Marshal.GetLastPInvokeErrorMessage()}");
        Span<int> entry = stackalloc int[EntryLength];
        entry[0] = EntryLength * sizeof(int);
        List<(int Id, int Parent)> all = [];
        for (var found = First(snapshot, entry); found != 0; found = Next(snapshot, entry)) all.Add((entry[IdAt], entry[ParentAt]));
        return all;
    }

    [LibraryImport("kernel32.dll", EntryPoint = "CreateToolhelp32Snapshot", SetLastError = true)]
    private static partial SafeFileHandle CreateSnapshot(uint kinds, int processId);

    [LibraryImport("kernel32.dll", EntryPoint = "Process32FirstW")]
    private static partial int First(SafeFileHandle snapshot, Span<int> entry);

    [LibraryImport("kernel32.dll", EntryPoint = "Process32NextW")]
    private static partial int Next(SafeFileHandle snapshot, Span<int> entry);
}
