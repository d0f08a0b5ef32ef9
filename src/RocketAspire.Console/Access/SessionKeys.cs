using System.Xml;
using System.Xml.Linq;
using Microsoft.AspNetCore.DataProtection;
using RocketAspire.Operations;
using RocketAspire.Platform;

namespace RocketAspire.Console.Access;

internal static class SessionKeys
{
    private const string FolderName = "keys";

    /// <summary>
    /// With a login, a folder keeps the keys, so that a restart of the console ends no session. Otherwise they live in memory.
    /// </summary>
    /// <remarks>The last registration of services: others add what this method removes.</remarks>
    public static void Add(IServiceCollection services, ConsoleOptions options)
    {
        var protection = services.AddDataProtection();
        if (options is { Auth: { } users, DataFolder: { } data } && TryCreate(Path.Combine(data, FolderName)) is { } folder)
        {
            protection
                .PersistKeysToFileSystem(folder)
                // Consoles with other users may share the folder and the browser's cookies. They must not read each other's.
                .SetApplicationName("RocketAspire.Console " + ShortHash.Of(users));
        }
        else
        {
            protection.UseEphemeralDataProtectionProvider();
        }

        // This service reads the keys at the start of the console, and also creates a folder for keys that live in memory.
        foreach (var unused in services.Where(IsKeyReader).ToList()) services.Remove(unused);

        static bool IsKeyReader(ServiceDescriptor service) => service.ServiceType == typeof(IHostedService)
            && service.ImplementationType?.Assembly == typeof(EphemeralDataProtectionProvider).Assembly;
    }

    /// <summary>One file that is no XML would fail each login.</summary>
    private static void SetAsideIfDamaged(string path)
    {
        try
        {
            using var file = File.OpenRead(path);
            XElement.Load(file);
        }
        catch (XmlException)
        {
            SystemFiles.Current.Replace(path, path + ".damaged");
            System.Console.Error.WriteLine($"warning: users may have to sign in again, because the key in {path} was damaged");
        }
    }

    /// <summary>Returns null after a warning when the folder can't be used.</summary>
    private static DirectoryInfo? TryCreate(string path)
    {
        try
        {
            var folder = SystemFiles.Current.CreatePrivateFolder(path);
            foreach (var key in folder.GetFiles("*.xml")) SetAsideIfDamaged(key.FullName);
            using (File.Create(Path.Combine(path, $"test-{Guid.NewGuid():N}"), 1, FileOptions.DeleteOnClose)) return folder;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            System.Console.Error.WriteLine($"warning: users must sign in again after a restart, because the console can't write to {path}: {e.Message}");
            return null;
        }
    }
}
