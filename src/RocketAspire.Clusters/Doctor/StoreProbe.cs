using System.Globalization;
using RocketAspire.Platform;

namespace RocketAspire.Clusters.Doctor;

internal static class StoreProbe
{
    /// <summary>Examines the folder or its nearest existing parent, because a node that didn't start may not have created it.</summary>
    public static StoreFacts LookWhereItWouldBe(string path)
    {
        while (!Directory.Exists(path) && Path.GetDirectoryName(path) is { Length: > 0 } above) path = above;
        return Look(path);
    }

    public static StoreFacts Look(string path)
    {
        try
        {
            if (!Directory.Exists(path)) return new StoreFacts(path, "there is no such folder", 0, 0);
            var probe = Path.Combine(path, string.Create(CultureInfo.InvariantCulture, $".doctor-{Environment.ProcessId}"));
            File.WriteAllBytes(probe, [0]);
            SystemFiles.Current.DeleteFile(probe);
            var room = SystemFiles.Current.RoomOf(path);
            return new StoreFacts(path, null, room.AvailableBytes, room.TotalBytes);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new StoreFacts(path, e.Message.ReplaceLineEndings(" "), 0, 0);
        }
    }
}
