using System.Diagnostics;
using RocketAspire.TestSupport;

namespace RocketAspire.OtherSystems.Long.Tests;

/// <summary>.NET for Windows in a Wine prefix of its own.</summary>
public sealed class Wine : OtherSystem
{
    private static readonly string Dotnet = Installed("windows/dotnet/dotnet.exe");

    public override string RuntimeIdentifier => "win-x64";

    protected override IReadOnlyList<string> Needs => ["wine", "wineserver", Dotnet];

    public override string PathOf(string path) => "Z:" + path.Replace('/', '\\');

    internal override ProcessStartInfo CommandOf(string assembly, string[] arguments) =>
        InPrefix("wine", [PathOf(Dotnet), PathOf(assembly), .. arguments]);

    /// <summary>
    /// Wine's services would hold the pipes of the first program open, so they start here and write to a file. The server ends by itself
    /// ten minutes after the last program, also when the tests are killed.
    /// </summary>
    protected override Task BootAsync() => RunAsync("""
        mkdir "$WINEPREFIX" && wineserver -p600 &&
        WINEDLLOVERRIDES='mscoree=;mshtml=;winemenubuilder.exe=' wine wineboot && wine winecfg -v win10
        """);

    protected override Task ShutDownAsync() => RunAsync("wineserver -k; wineserver -w");

    private async Task RunAsync(string script)
    {
        using var shell = new RunningProgram(InPrefix("sh", ["-c", $"exec >wine.log 2>&1 </dev/null; {script}"]));
        Assert.True(await shell.ExitAsync(Limit) == 0, $"{script} failed: {File.ReadAllText(Folder["wine.log"])}");
    }

    private ProcessStartInfo InPrefix(string program, string[] arguments)
    {
        // Debian's Wine has no preloader, so a program doesn't start when Linux puts its heap at an address that Windows reserves.
        const string WithFixedAddresses = """if setarch -R true 2>/dev/null; then exec setarch -R "$@"; fi; exec "$@" """;
        var start = Command("sh", ["-c", WithFixedAddresses, "-", program, .. arguments]);
        start.Environment["WINEPREFIX"] = Folder["prefix"];
        start.Environment["WINEDEBUG"] = "-all";
        return start;
    }
}
