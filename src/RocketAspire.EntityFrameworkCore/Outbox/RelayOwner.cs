using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Text;

namespace RocketAspire.EntityFrameworkCore.Outbox;

/// <summary>The name of a relay in its lease: 12 hex digits for its machine, 8 for its process, and 12 random ones.</summary>
internal static class RelayOwner
{
    private const int MachineDigits = 12;
    private const int ProcessDigits = 8;
    private const int RandomDigits = 12;

    /// <summary>WSL has the name of its Windows, and other processes.</summary>
    private static readonly string Machine =
        Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes($"{Dns.GetHostName()} {Environment.OSVersion}")))[..MachineDigits];

    public static string Of(int processId) => $"{Machine}{processId:X8}{RandomNumberGenerator.GetHexString(RandomDigits)}";

    /// <summary>Whether the owner ran on this machine, in a process that no longer exists.</summary>
    public static bool HasEnded(string? owner)
    {
        if (owner?.StartsWith(Machine, StringComparison.Ordinal) != true) return false;
        var processId = int.Parse(owner.AsSpan(MachineDigits, ProcessDigits), NumberStyles.HexNumber, CultureInfo.InvariantCulture);
        try
        {
            Process.GetProcessById(processId).Dispose();
            return false;
        }
        catch (ArgumentException)
        {
            return true;
        }
    }
}
