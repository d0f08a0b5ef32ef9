namespace RocketAspire.Platform.Windows;

/// <remarks>Source: https://learn.microsoft.com/windows/win32/fileio/naming-a-file.</remarks>
internal static class WindowsNames
{
    public static bool IsAllowed(string name) =>
        !name.AsSpan().ContainsAny("<>:\"/\\|?*")
        && !name.AsSpan().ContainsAnyInRange('\0', '\u001f')
        && name is not [.., '.' or ' ']
        && !IsDevice(name.Split('.')[0].ToUpperInvariant());

    private static bool IsDevice(string name) =>
        name is "CON" or "PRN" or "AUX" or "NUL" or ['C', 'O', 'M', >= '0' and <= '9'] or ['L', 'P', 'T', >= '0' and <= '9'];
}
