namespace RocketAspire.Platform;

/// <param name="AvailableBytes">What this user may still write.</param>
internal sealed record DiskRoom(long TotalBytes, long FreeBytes, long AvailableBytes);
