using Microsoft.Extensions.Configuration;

namespace RocketAspire.Client.Binding;

/// <summary>A client that reads the general section and that of its connection. Each registration adds one as a service.</summary>
/// <param name="Connection">Null: the client has addresses instead of a connection's name, and reads no section.</param>
internal sealed record SectionReader(IConfiguration Configuration, string? Connection, ClientKeys Keys)
{
    /// <summary>The paths of its sections, beginning with the one that wins.</summary>
    public string[] Sections => Connection is null ? [] : [$"{ClientKeys.Section}:{Connection}", ClientKeys.Section];

    /// <summary>Reports the options of a client that the application creates only at its first use.</summary>
    public Action<IServiceProvider>? Preview { get; init; }
}
