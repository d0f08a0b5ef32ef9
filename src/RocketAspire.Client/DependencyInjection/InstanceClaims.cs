using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;

namespace RocketAspire.Client.DependencyInjection;

/// <summary>Gives a configured InstanceName to one member of a group on this machine, because instances share their settings.</summary>
/// <remarks>
/// A claim is a locked temporary file, so it ends with its process. Brokers can't decide this: two instances may start at the same
/// moment, and a dead one may still be listed.
/// </remarks>
internal sealed partial class InstanceClaims(ILogger logger) : IDisposable
{
    private readonly List<IDisposable> _held = [];

    /// <summary>Returns false when another instance has the name. Where no file can be created, each instance keeps the name.</summary>
    /// <param name="member">The kind of client and its group.</param>
    public bool TryClaim(RocketMQEndpointOptions options, string member, string? name)
    {
        if (name is null) return true;
        var identity = Encoding.UTF8.GetBytes($"{options.NameServers} {options.NamespaceV2} {member} {LocalAddress.V4}@{name}");
        var path = Path.Combine(Path.GetTempPath(), "rocketmq-instance-" + Convert.ToHexString(SHA256.HashData(identity), 0, 16));
        try
        {
            _held.Add(File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.Read, FileShare.None, FileOptions.DeleteOnClose));
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            var isTaken = e is IOException && File.Exists(path);
            if (isTaken) NameTaken(logger, name, member);
            return !isTaken;
        }
    }

    public void Dispose()
    {
        foreach (var file in _held) file.Dispose();
        _held.Clear();
    }

    [LoggerMessage(640, LogLevel.Information,
        "Another instance on this machine has the InstanceName {Name}, so {Member} gets a generated one")]
    private static partial void NameTaken(ILogger logger, string name, string member);
}
