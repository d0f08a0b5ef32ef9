using RocketAspire.TestSupport;

namespace RocketAspire.Publishing.Tests;

/// <summary>Each test gets a folder of its own.</summary>
public abstract class FolderCase : IDisposable
{
    private protected TemporaryFolder Folder { get; } = new();

    public void Dispose()
    {
        Folder.Dispose();
        GC.SuppressFinalize(this);
    }
}
