using System.IO.Compression;
using RocketAspire.OtherSystems.Long.Tests;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Packages;

[assembly: AssemblyFixture(typeof(PackedPrograms))]

namespace RocketAspire.OtherSystems.Long.Tests;

/// <summary>Programs from packages that this machine packs. Each is prepared once for all systems, when a test first needs it.</summary>
public sealed class PackedPrograms : TemporaryFolderCase
{
    /// <summary>Windows allows no <c>|</c> in a file name, and doesn't tell capitals from small letters there.</summary>
    private const string TestServerProgram = """
        using System.Runtime.InteropServices;
        using System.Text;
        using RocketAspire.Client;
        using RocketAspire.Testing;

        string[] topics = ["Orders", "orders", "a|b"];
        Console.WriteLine(RuntimeInformation.RuntimeIdentifier);
        await using var server = await RocketMQTestServer.StartAsync(new() { WaitTimeout = TimeSpan.FromMinutes(2) });
        await using (var shop = await RocketMQProducer.StartAsync(
            new RocketMQProducerOptions { NameServers = server.ConnectionString, Group = "shop", SendTimeout = TimeSpan.FromMinutes(2) }))
        {
            foreach (var topic in topics)
            {
                await server.CreateTopicAsync(topic);
                await shop.SendAsync(new RocketMQMessage(topic, Encoding.UTF8.GetBytes("sent to " + topic)));
            }
        }

        await server.Broker.StopAsync();
        await server.Broker.StartAsync();
        foreach (var topic in topics)
        {
            foreach (var message in await server.GetMessagesAsync(topic))
                Console.WriteLine($"{topic}: {Encoding.UTF8.GetString(message.Body.Span)}");
        }
        """;

    private Task<string>? _server;
    private Task<string>? _tool;
    private Task<string>? _testServer;

    public Task<string> ServerAsync() => _server ??= UnpackAsync("RocketAspire.Hosting", "tools/server/RocketAspire.Server.dll");

    public Task<string> ToolAsync() => _tool ??= UnpackAsync("RocketAspire.Tool", "tools/net10.0/any/RocketAspire.Tool.dll");

    /// <summary>A user's program that sends to a test server, restarts its broker, and prints its system and the stored messages.</summary>
    public Task<string> TestServerAsync() => _testServer ??= BuildAsync();

    private async Task<string> UnpackAsync(string package, string assembly)
    {
        await Feed.FillAsync(Folder, package);
        var file = Directory.GetFiles(Folder["feed"], $"{package}.*.nupkg").Single();
        await ZipFile.ExtractToDirectoryAsync(file, Folder[package], Ct);
        return Path.Combine(Folder[package], assembly);
    }

    /// <summary>Its only source is the feed; packages of others come from where this repository's own restore put them.</summary>
    private async Task<string> BuildAsync()
    {
        await Feed.FillAsync(Folder, [.. Feed.Client, "RocketAspire.Clusters", "RocketAspire.Testing"]);
        new OutsideProject("shop/Shop.csproj", "RocketAspire.Testing").Write(Folder, TestServerProgram);
        var (code, output) = await Programs.RunAsync(Folder["shop"], null, "dotnet", "build", "-v", "q", "--nologo");
        Assert.True(code == 0, output);
        return Folder["shop/bin/Debug/net10.0/Shop.dll"];
    }
}
