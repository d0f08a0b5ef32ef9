using System.Reflection;
using RocketAspire.Platform;

namespace RocketAspire.Hosting.Standalone;

/// <summary>Tells the user of a ready cluster how to send a first message and where to see it.</summary>
internal static class NextStep
{
    /// <summary>The checkout's AppHost names its sample that sends and receives one message.</summary>
    private const string MetadataKey = "rocketaspirehello";

    private const string UsualNameServers = "127.0.0.1:9876";

    /// <param name="console">The console's address; null without one.</param>
    /// <param name="sample">The sample's folder; null when the AppHost has none, or the sample can't reach the cluster.</param>
    public static string Text(string nameServers, string? console, string? sample)
    {
        List<string> lines = [];
        if (sample is not null)
        {
            var argument = nameServers.Split(';')[0] == UsualNameServers ? "" : $" -- \"{nameServers}\"";
            lines.Add("send and receive a first message, in another terminal in the checkout's folder:");
            lines.Add($"    dotnet run --project {Shell.Word(sample)}{argument}");
            if (console is not null) lines.Add($"see it in the console at {console}/messages?topic=Hello");
        }
        else if (console is not null)
        {
            lines.Add($"send a first message and see it in the console at {console}");
        }

        lines.Add($"give a client the name servers {nameServers}; Ctrl+C stops the cluster");
        return "next: " + string.Join(Environment.NewLine + "      ", lines);
    }

    public static string? SampleOf(Assembly? appHost) =>
        appHost?.GetCustomAttributes<AssemblyMetadataAttribute>().FirstOrDefault(static metadata => metadata.Key == MetadataKey)?.Value;
}
