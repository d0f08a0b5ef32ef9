using System.Diagnostics;
using Aspire.Hosting;
using RocketAspire.Hosting.Settings;

namespace RocketAspire.Hosting.Standalone;

internal static class EndOfHost
{
    /// <summary>Tells the reason in one line and ends the process: its user sees no stack trace.</summary>
    /// <returns>Never returns. The result lets a caller write <c>throw</c>.</returns>
    public static Exception With(RocketMQSettingException reason)
    {
        Console.Error.WriteLine(reason.Message);
        Environment.Exit(reason.ExitCode);
        return new UnreachableException();
    }

    /// <returns>The reason, for an application that goes on without its cluster.</returns>
    /// <exception cref="RocketMQSettingException"><see cref="RocketMQAppHost.RunAsync"/> tells it.</exception>
    public static RocketMQSettingException InApplication(IDistributedApplicationBuilder app, RocketMQSettingException reason) =>
        HostKinds.Of(app) switch
        {
            HostKind.Application => reason,
            HostKind.Cluster => throw With(reason),
            _ => throw reason,
        };
}
