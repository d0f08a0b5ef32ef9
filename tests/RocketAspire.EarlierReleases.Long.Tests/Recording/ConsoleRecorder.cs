using System.Diagnostics;
using System.Reflection;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.EarlierReleases.Tests.Stores;
using RocketAspire.TestSupport;

namespace RocketAspire.EarlierReleases.Long.Tests.Recording;

/// <summary>Makes <c>console.tar.gz</c> with the release's console; run by hand, see README.md.</summary>
public sealed class ConsoleRecorder
{
    /// <summary>Each setting differs from its default. Nothing listens at the port, so notifications stay undelivered.</summary>
    private const string Settings = """
        {
          "clusters": [{ "name": "test", "namesrv": "ADDRESS", "accessKey": "app", "secretKey": "12345678", "tls": true, "vip": true }],
          "alerts": {
            "rules": {
              "backlogMessages": 3, "backlogMinutes": 20, "deadLetters": 2, "diskPercent": 100, "lostNodes": false, "afterSeconds": 0,
              "ignoredGroups": "poppers,test-*", "language": "zh", "timeZone": "Etc/UTC"
            },
            "targets": [
              { "name": "hook", "kind": "webhook", "url": "http://ADDRESS/hook", "secret": "signs" },
              {
                "name": "mail", "kind": "mail", "url": "smtp://ADDRESS", "secret": "password", "user": "console",
                "from": "console@example.com", "to": "anna@example.com,ben@example.com"
              },
              { "name": "ding", "kind": "dingtalk", "url": "http://ADDRESS/ding" },
              { "name": "wecom", "kind": "wecom", "url": "http://ADDRESS/wecom" },
              { "name": "feishu", "kind": "feishu", "url": "http://ADDRESS/feishu" }
            ]
          }
        }
        """;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    /// <summary>The console's data folder, the names by which it knows its cluster, and a file of users.</summary>
    [Fact(Explicit = true)]
    public async Task Record_console()
    {
        using var folder = new TemporaryFolder();
        await using var cluster = new NodeProcesses(Executables.Released, "single", folder["cluster"], Contents.Settings);
        await cluster.StartAsync();
        var (data, address) = (folder["console/data"], $"http://127.0.0.1:{FreePorts.Next()}");
        var nameServers = cluster.Topology.NameServerList;
        Directory.CreateDirectory(data);
        // The first release keeps only the history.
        var hasAlerts = Releases.Recorded != Releases.First;
        if (hasAlerts) await WriteAsPagesDoAsync(data, nameServers);
        using (var console = Run(["--namesrv", nameServers, "--urls", address, "--data", data, "--poll", "0.2"]))
        {
            await console.SaysAsync("console: ", Limit);
            await new ContentsWriter(cluster).WriteAsync();
            if (hasAlerts) await Eventually.TrueAsync("a notification has failed", () => StateHas(data, "\"failures\":1"), Limit);
            if (hasAlerts) await Eventually.TrueAsync("the dead letter is counted", () => StateHas(data, "\"count\":1"), Limit);
            console.Process.AskToStop();
            await console.ExitAsync(Limit);
        }

        using var hash = Run(["hash-password", "anna", "admin"], "a long password");
        await hash.ExitAsync(Limit);
        File.WriteAllText(folder["console/users.txt"], hash.Output);
        File.WriteAllText(folder["console/cluster.txt"], $"{cluster.Topology.ClusterName} at {nameServers}");
        await ReleasedStore.PackAsync(folder["console"], "console");
        Assert.NotEmpty(Directory.EnumerateFiles(data, "*.history"));
    }

    private static bool StateHas(string data, string text) => Directory.EnumerateFiles(data, "alerts-*.json")
        .Any(path => File.ReadAllText(path).Contains(text, StringComparison.Ordinal));

    /// <summary>Only pages write these files, and pages need a browser. So this calls the release's classes behind the pages.</summary>
    private static async Task WriteAsPagesDoAsync(string data, string nameServers)
    {
        var console = new ReleasedAssemblies().Load("RocketAspire.Console");
        var options = New("ConsoleOptions");
        Find("ConsoleOptions").GetProperty("NameServers")!.SetValue((object)options, new[] { nameServers });
        Find("ConsoleOptions").GetProperty("DataFolder")!.SetValue((object)options, data);

        var path = ((string)options.AlertStateFile).Replace("alerts-", "settings-", StringComparison.Ordinal);
        var text = Settings;
        if (Releases.Recorded != Releases.Second)
        {
            text = text.Replace("\"from\":", $"\"fingerprint\": \"{ConsoleDataTests.Fingerprint}\", \"from\":", StringComparison.Ordinal);
            var state = New("Alerts.AlertState");
            state.Mutes.Add(New("Alerts.AlertMute", "test", "batch-*", Contents.Far));
            File.WriteAllBytes((string)options.AlertStateFile, (byte[])state.ToBytes());
        }

        if (Releases.Recorded is not (Releases.Second or Releases.Third))
            text = text.Replace("\"tls\":", $"\"cluster\": \"{ConsoleDataTests.SelectedCluster}\", \"tls\":", StringComparison.Ordinal);
        File.WriteAllText(path, text.Replace("ADDRESS", $"127.0.0.1:{FreePorts.Next()}", StringComparison.Ordinal));
        dynamic store = Find("Settings.SettingsStore").GetMethod("Open")!.Invoke(null, [path, TimeProvider.System, NullLogger.Instance])!;
        var same = typeof(ConsoleRecorder).GetMethod(nameof(Same), BindingFlags.NonPublic | BindingFlags.Static)!;
        var settings = Find("Settings.ConsoleSettings");
        store.Change((dynamic)same.MakeGenericMethod(settings).CreateDelegate(typeof(Func<,>).MakeGenericType(settings, settings)));
        await ((IAsyncDisposable)store).DisposeAsync();

        var logger = Activator.CreateInstance(typeof(NullLogger<>).MakeGenericType(Find("Audit.AuditLog")));
        var audit = New("Audit.AuditLog", (object)options, TimeProvider.System, logger);
        audit.Add("anna", nameServers, New("Audit.Change", "Change topic", "Orders", "2 queues", "4 queues, 订单"), null);
        audit.Add(null, "test", New("Audit.Change", "Delete group", "workers", null, null), "broker-a doesn't answer");

        New("Access.EndedSessions", data).Add(ConsoleDataTests.EndedSession);

        Type Find(string name) => console.GetType("RocketAspire.Console." + name, throwOnError: true)!;
        dynamic New(string name, params object?[] arguments) => Activator.CreateInstance(Find(name), arguments)!;
    }

    private static T Same<T>(T value) => value;

    private static RunningProgram Run(string[] arguments, string? input = null) =>
        RunningProgram.WithClosedInput(new ProcessStartInfo(Executables.Released["RocketAspire.Console"], arguments).Stoppable(), input);
}
