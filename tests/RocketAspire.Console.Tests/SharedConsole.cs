using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Tests;

[CollectionDefinition]
public sealed class OnSharedConsole : ICollectionFixture<SharedConsole>;

/// <summary>
/// A console with a login, for tests that change nothing. Its first cluster has <see cref="SampleData"/>. The cluster "guarded" has
/// accounts and a secret setting, and a target of alerts has a secret too.
/// </summary>
public sealed class SharedConsole : IAsyncLifetime
{
    /// <summary>A part of each secret.</summary>
    public const string Secret = "open-sesame";

    private readonly TemporaryFolder _folder = new();
    private ConsoleProcess? _process;
    private Visitor? _admin;

    public SampleData Data { get; private set; } = null!;

    public EmbeddedCluster Guarded { get; private set; } = null!;

    public ConsoleProcess Process => Started(_process);

    /// <summary>Signed in as alice.</summary>
    internal Visitor Admin => Started(_admin);

    public async ValueTask InitializeAsync()
    {
        if (Wine.IsInUse) return;
        Directory.CreateDirectory(_folder["conf"]);
        await File.WriteAllTextAsync(_folder["conf/plain_acl.yml"], $$"""
            accounts:
            - {accessKey: cluster-owner, secretKey: owner-{{Secret}}, admin: true}
            - {accessKey: plain-user, secretKey: user-{{Secret}}, defaultTopicPerm: PUB}
            """);
        Data = await SampleData.StartAsync();
        Guarded = await EmbeddedCluster.StartWithAsync(
            $"aclEnable=true\nrocketmqHome={_folder.AsSetting()}\nmetricsGrpcExporterHeader=token:{Secret}");
        await File.WriteAllTextAsync(_folder["settings.json"], $$"""
            {
              "clusters": [
                { "name": "guarded", "namesrv": "{{Guarded.NameServers}}", "accessKey": "cluster-owner", "secretKey": "owner-{{Secret}}" }
              ],
              "alerts": {
                "rules": { "diskPercent": 0 },
                "targets": [{ "name": "ops", "url": "http://127.0.0.1:1/hook/{{Secret}}-abcdefgh", "secret": "signing-{{Secret}}" }]
              }
            }
            """);
        _process = await ConsoleProcess.StartAsync(
            Data.Cluster.NameServers, "--auth", await ConsoleUsers.FileAsync(_folder), "--settings", _folder["settings.json"]);
        _admin = new(_process.Url);
        await _admin.SignInAsync("alice", ConsoleUsers.Password);
    }

    /// <summary>Waits until a page contains all texts, and returns it. A text with bars lists alternatives.</summary>
    public async Task<string> ShowsAsync(string path, params string[] expected)
    {
        var (admin, page) = (Admin, "");
        // Progress and lists appear one poll later.
        await Eventually.TrueAsync($"{path} shows {string.Join(", ", expected)}", async () =>
        {
            page = await admin.TextAsync(path);
            return expected.All(text => text.Split('|').Any(page.Contains));
        }, Eventually.LongestHold);
        return page;
    }

    public async ValueTask DisposeAsync()
    {
        _admin?.Dispose();
        foreach (var part in new IAsyncDisposable?[] { _process, Guarded, Data }.OfType<IAsyncDisposable>()) await part.DisposeAsync();
        _folder.Dispose();
    }

    private static T Started<T>(T? part)
    {
        Assert.SkipWhen(Wine.IsInUse, Wine.NoPasswordHashes);
        return part!;
    }
}
