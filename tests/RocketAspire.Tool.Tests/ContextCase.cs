using RocketAspire.Testing;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests;

/// <summary>Two masters with the topic Orders and the group parcels, saved as the context shop.</summary>
public abstract class ContextCase : IAsyncLifetime
{
    private protected TemporaryFolder Settings { get; } = new();

    private protected RocketMQTestServer Server { get; set; } = null!;

    public async ValueTask InitializeAsync()
    {
        Server = await RocketMQTestServer.StartAsync(new() { Masters = 2 }, Ct);
        await DoneAsync("context add shop -n " + Server.ConnectionString);
        await DoneAsync("context use shop");
        await DoneAsync("topic create Orders --queues 1");
        await DoneAsync("group create parcels");
    }

    public async ValueTask DisposeAsync()
    {
        await Server.DisposeAsync();
        Settings.Dispose();
        GC.SuppressFinalize(this);
    }

    private protected async Task StopBAsync()
    {
        await Server.Brokers[1].StopAsync();
        await Eventually.TrueAsync("the end of broker-b", async () => await Server.Admin.Brokers.ListAsync(Ct) is [_]);
    }

    private protected Task<ToolRun> RunAsync(string line) =>
        ToolRun.OfAsync(host => host with { SettingsFolder = Settings.Path }, line.Split(' '));

    private protected async Task<ToolRun> DoneAsync(string line) => (await RunAsync(line)).Succeeded(line);
}
