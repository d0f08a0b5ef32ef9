using RocketAspire.Hosting;

namespace RocketAspire.Clusters.Settings;

/// <summary>
/// Held on a kept data folder for as long as its cluster runs. A second cluster would write its own ports into the nodes' files, and the
/// first one's nodes would take them at their next start. The system drops the lock with the process.
/// </summary>
internal sealed class FolderLock : IDisposable
{
    private FileStream? _file;

    /// <exception cref="RocketMQSettingException">It is taken; the message blames another <paramref name="holder"/>.</exception>
    public void Take(string folder, string holder = "AppHost")
    {
        try
        {
            _file ??= new FileStream(Path.Combine(folder, ".lock"), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException)
        {
            var inTest = holder == "AppHost" ? "; in a test, pass --temporary-data=true" : "";
            throw RocketMQSettingException.OfMachine(
                $"{folder} is the data folder of another {holder} that runs; stop that, or use --data-path with another folder{inTest}");
        }
    }

    public void Dispose() => _file?.Dispose();
}
