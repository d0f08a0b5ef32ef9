using System.Globalization;
using System.Net;

namespace RocketAspire.Platform.Linux;

internal sealed class LinuxPorts : SystemPorts
{
    public override int FirstEphemeralPort
    {
        get
        {
            try
            {
                var range = File.ReadAllText("/proc/sys/net/ipv4/ip_local_port_range").Split('\t', ' ');
                return int.Parse(range[0], CultureInfo.InvariantCulture);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException or FormatException)
            {
                return base.FirstEphemeralPort;
            }
        }
    }

    public override string? DescribeListener(int port)
    {
        try
        {
            var inodes = new HashSet<string>();
            foreach (var table in (string[])["/proc/net/tcp", "/proc/net/tcp6"]) CollectListeners(table, port, inodes);
            return inodes.Count == 0 ? null : FindProcess(inodes) ?? "a process of another user";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Linux refuses such a bind itself.</summary>
    protected override bool HasOverlappingListener(IPEndPoint endpoint) => false;

    private static void CollectListeners(string table, int port, HashSet<string> inodes)
    {
        if (!File.Exists(table)) return;
        // sl local_address rem_address st tx:rx tr:tm retrnsmt uid timeout inode; the port is hexadecimal, state 0A listens.
        foreach (var line in File.ReadLines(table))
        {
            var parts = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
            if (parts.Length < 10 || parts[3] != "0A") continue;
            if (parts[1].EndsWith($":{port:X4}", StringComparison.Ordinal)) inodes.Add($"socket:[{parts[9]}]");
        }
    }

    private static string? FindProcess(HashSet<string> inodes)
    {
        foreach (var folder in Directory.EnumerateDirectories("/proc"))
        {
            var pid = Path.GetFileName(folder);
            if (!char.IsAsciiDigit(pid[0])) continue;
            try
            {
                foreach (var descriptor in Directory.EnumerateFiles(Path.Combine(folder, "fd")))
                {
                    if (new FileInfo(descriptor).LinkTarget is { } target && inodes.Contains(target))
                        return $"process {pid} ({File.ReadAllText(Path.Combine(folder, "comm")).Trim()})";
                }
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // Gone meanwhile, or another user's: the next one.
            }
        }

        return null;
    }
}
