namespace RocketAspire.TestSupport;

/// <summary>Each test gets a folder of its own.</summary>
public abstract class TemporaryFolderCase : IDisposable
{
    protected TemporaryFolder Folder { get; } = new();

    public void Dispose()
    {
        Folder.Dispose();
        GC.SuppressFinalize(this);
    }
}
