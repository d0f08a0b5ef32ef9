using System.Diagnostics;
using MySqlConnector;
using RocketAspire.TestSupport;

namespace RocketAspire.EntityFrameworkCore.Long.Tests;

/// <summary>A MariaDB server for the tests of a class, with a temporary folder and a port of 127.0.0.1.</summary>
public sealed class MariaDbServer : IAsyncLifetime
{
    /// <summary>Debian keeps the server out of a user's PATH.</summary>
    private static readonly string? Server = OperatingSystem.IsWindows() || !Programs.Has("mariadb-install-db") ? null
        : Programs.Has("mariadbd") ? "mariadbd"
        : File.Exists("/usr/sbin/mariadbd") ? "/usr/sbin/mariadbd"
        : null;

    private TemporaryFolder? _folder;
    private RunningProgram? _program;
    private string _server = "";
    private int _databases;

    /// <summary>Returns the connection string of a new database, or skips the test where MariaDB is missing.</summary>
    public async Task<string> CreateDatabaseAsync()
    {
        Assert.SkipWhen(Server is null, "MariaDB's server isn't installed (apt-get install mariadb-server-core mariadb-client-core)");
        var name = $"test{Interlocked.Increment(ref _databases)}";
        await ExecuteAsync($"create database {name}");
        return $"{_server};Database={name}";
    }

    public async ValueTask InitializeAsync()
    {
        if (Server is null) return;
        _folder = new TemporaryFolder();
        string[] settings =
        [
            "--no-defaults", "--datadir=" + _folder["data"], "--user=" + Environment.UserName, "--tmpdir=" + _folder.Path,
            "--innodb-log-file-size=16M", "--innodb-flush-log-at-trx-commit=0", "--innodb-flush-method=nosync", "--debug-no-sync",
        ];
        var (code, output) = await Programs.RunAsync(
            _folder.Path, null, "mariadb-install-db", [.. settings, "--auth-root-authentication-method=normal", "--skip-test-db"]);
        Assert.True(code == 0, output);
        var port = FreePorts.Next();
        _server = $"Server=127.0.0.1;Port={port};User=root;SslMode=None;MaximumPoolSize=30";
        string[] own = ["--bind-address=127.0.0.1", $"--port={port}", "--socket=" + _folder["socket"], "--log-error=" + _folder["log"]];
        _program = new(new ProcessStartInfo(Server, [.. settings, .. own]));
        await Eventually.TrueAsync("the start of MariaDB", AnswersAsync, TimeSpan.FromMinutes(1));
    }

    public ValueTask DisposeAsync()
    {
        _program?.Dispose();
        _folder?.Dispose();
        return default;
    }

    private async Task<bool> AnswersAsync()
    {
        if (_program!.HasExited) Assert.Fail(_program.Errors + await File.ReadAllTextAsync(_folder!["log"]));
        try
        {
            await ExecuteAsync("select 1");
            return true;
        }
        catch (MySqlException)
        {
            return false;
        }
    }

    private async Task ExecuteAsync(string sql)
    {
        await using var connection = new MySqlConnection(_server);
        await connection.OpenAsync();
        await using var command = new MySqlCommand(sql, connection);
        await command.ExecuteNonQueryAsync();
    }
}
