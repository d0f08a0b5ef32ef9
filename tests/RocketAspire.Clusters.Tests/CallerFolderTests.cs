using RocketAspire.Clusters.Settings;
using RocketAspire.TestSupport;

namespace RocketAspire.Clusters.Tests;

public sealed class CallerFolderTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly Dictionary<string, string> _variables = [];

    private string Caller => _folder["my 订单"];

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_shell_without_PWD_is_known_by_the_note_of_dotnet_run() => Assert.Equal(Caller, Find(notedVariable: ""));

    [Fact]
    public void The_note_counts_when_PowerShell_passes_on_an_old_PWD()
    {
        _variables["PWD"] = _folder["home"];

        Assert.Equal(Caller, Find(notedVariable: _folder["home"]));
    }

    [Fact]
    public void The_note_of_another_shell_does_not_count()
    {
        _variables["PWD"] = _folder["mine"];

        Assert.Equal(_folder["mine"], Find(notedVariable: Caller));
    }

    [Fact]
    public void A_start_by_an_IDE_ignores_the_note_of_an_earlier_run() =>
        Assert.Equal(_folder["project"], Find(notedVariable: "", age: TimeSpan.FromMinutes(5)));

    private string Find(string notedVariable, TimeSpan age = default)
    {
        File.WriteAllLines(_folder["note"], [Caller, "PWD=" + notedVariable]);
        var now = File.GetLastWriteTimeUtc(_folder["note"]) + age;
        return CallerFolder.Find(_folder["project"], _folder["note"], _variables.GetValueOrDefault, now);
    }
}
