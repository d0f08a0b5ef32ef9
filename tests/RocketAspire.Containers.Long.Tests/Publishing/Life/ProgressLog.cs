using RocketAspire.TestSupport;

namespace RocketAspire.Containers.Long.Tests.Publishing.Life;

/// <summary>The progress of a run, with times, in a file that a reader can follow. Its folder stays after the test.</summary>
internal sealed class ProgressLog
{
    private readonly Lock _gate = new();

    public ProgressLog(string form)
    {
        Folder = Path.Combine(Checkout.Root, "artifacts", "life", form);
        if (Directory.Exists(Folder)) Directory.Delete(Folder, recursive: true);
        Directory.CreateDirectory(Folder);
    }

    public string Folder { get; }

    public void Write(string line)
    {
        lock (_gate) File.AppendAllText(Path.Combine(Folder, "progress.log"), $"{DateTime.UtcNow:HH:mm:ss.f} {line}\n");
    }
}
