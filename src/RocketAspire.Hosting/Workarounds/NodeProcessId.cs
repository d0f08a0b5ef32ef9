using System.Globalization;
using Aspire.Hosting.ApplicationModel;

namespace RocketAspire.Hosting.Workarounds;

/// <summary>Reads the id of a resource's process, which Aspire publishes only as an untyped property.</summary>
internal static class NodeProcessId
{
    private const string Property = "executable.pid";

    /// <summary>Null while the resource has none.</summary>
    public static int? Of(CustomResourceSnapshot snapshot)
    {
        var value = snapshot.Properties.FirstOrDefault(static property => property.Name == Property)?.Value;
        if (value is null) return null;
        var id = Convert.ToInt32(value, CultureInfo.InvariantCulture);
        return id > 0 ? id : null;
    }
}
