using System.Diagnostics;

namespace RocketAspire.TestSupport;

/// <summary>A PostgreSQL server for the tests of a class, with a temporary folder and a port of 127.0.0.1.</summary>
public sealed class PostgreSqlServer : IAsyncLifetime
{
    private static readonly string[] Needed = ["pg_ctl", "initdb", "createdb"];

    /// <summary>Debian keeps the server's programs out of PATH.</summary>
    private static readonly string? Programs = OperatingSystem.IsWindows() ? null : (Environment.GetEnvironmentVariable("PATH") ?? "")
        .Split(Path.PathSeparator)
        .Concat(Directory.Exists("/usr/lib/postgresql")
            ? Directory.GetDirectories("/usr/lib/postgresql").Select(static version => Path.Combine(version, "bin"))
            : [])
        .FirstOrDefault(static folder => Needed.All(program => File.Exists(Path.Combine(folder, program))));

    // The server refuses to run as root.
    private static readonly string? User = Environment.UserName == "root" ? "postgres" : null;

    private TemporaryFolder? _folder;
    private int _port;
    private int _databases;

    private string Data => _folder!["data"];

    /// <summary>Returns the connection string of a new database, or skips the test where PostgreSQL is missing.</summary>
    public async Task<string> CreateDatabaseAsync()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "the tests start PostgreSQL's server only on Linux and macOS");
        Assert.SkipWhen(Programs is null, "PostgreSQL's server isn't installed (apt-get install postgresql)");
        var name = $"test{Interlocked.Increment(ref _databases)}";
        await RunAsync(Path.Combine(Programs!, "createdb"), null, "--host=127.0.0.1", $"--port={_port}", "--username=postgres", name);
        return $"Host=127.0.0.1;Port={_port};Username=postgres;Maximum Pool Size=40;Database={name}";
    }

    public async ValueTask InitializeAsync()
    {
        if (Programs is null) return;
        _folder = new TemporaryFolder();
        _port = FreePorts.Next();
        Directory.CreateDirectory(Data);
        if (User is not null)
        {
            await RunAsync("chmod", null, "o+x", _folder.Path);
            await RunAsync("chown", null, User, Data);
        }

        await RunAsync(Path.Combine(Programs, "initdb"), User, "--no-sync", "--auth=trust", "--username=postgres", "--no-locale",
            "--encoding=UTF8", "--pgdata=" + Data);
        await StartAsync();
    }

    /// <summary>Ends the server without a checkpoint, and starts it again.</summary>
    public async Task CrashAsync()
    {
        await StopAsync();
        await StartAsync();
    }

    public async ValueTask DisposeAsync()
    {
        if (_folder is null) return;
        if (File.Exists(Path.Combine(Data, "postmaster.pid"))) await StopAsync();
        _folder.Dispose();
    }

    private Task StartAsync() => RunAsync(
        Path.Combine(Programs!, "pg_ctl"), User, "start", "--wait", "--pgdata=" + Data, "--log=" + Path.Combine(Data, "log"),
        $"--options=-F -h 127.0.0.1 -p {_port} -c unix_socket_directories=''");

    private Task StopAsync() =>
        RunAsync(Path.Combine(Programs!, "pg_ctl"), User, "stop", "--wait", "--mode=immediate", "--pgdata=" + Data);

    private static async Task RunAsync(string program, string? user, params string[] args)
    {
        var start = new ProcessStartInfo(program, args) { WorkingDirectory = "/" };
        if (user is not null) start.UserName = user;
        // The server must also stop after a cancelled test.
        var (code, output, errors) = await RunningProgram.RunAsync(start, TimeSpan.FromSeconds(60), CancellationToken.None);
        Assert.True(code == 0, $"{program} {string.Join(' ', args)}: {output}{errors}");
    }
}
