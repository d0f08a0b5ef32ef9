using RocketAspire.Clusters.Settings;
using RocketAspire.Platform;

namespace RocketAspire.Tool.Local;

/// <summary>Where a local cluster has its data: a temporary folder that goes with it, or the user's, which stays.</summary>
/// <param name="held">The temporary folder, or the lock on the user's.</param>
internal sealed class LocalFolder(string path, IDisposable held) : IDisposable
{
    public string Path => path;

    public bool IsKept => held is FolderLock;

    /// <summary>Whether the data is still there after the run, as that of a temporary folder is after a failed internal check.</summary>
    public bool Stays => IsKept || ScratchFolder.HasFailure(Path);

    public static LocalFolder Open(string? named)
    {
        if (named is null)
        {
            var scratch = ScratchFolder.Create("rocketmq-up-");
            return new LocalFolder(scratch.Path, scratch);
        }

        var path = DataFolder.Open(named, appHost: null);
        var held = new FolderLock();
        held.Take(path, "cluster");
        return new LocalFolder(path, held);
    }

    public void Dispose() => held.Dispose();
}
