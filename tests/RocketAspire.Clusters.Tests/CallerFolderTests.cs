using RocketAspire.Clusters.Settings;
using RocketAspire.TestSupport;

namespace RocketAspire.Clusters.Tests;

public sealed class CallerFolderTests : TemporaryFolderCase
{
    private readonly Dictionary<string, string> _variables = [];

    private string Caller => Folder["my 订单"];

    [Fact]
    public void A_shell_without_PWD_is_known_by_the_note_of_dotnet_run() => Assert.Equal(Caller, Find(notedVariable: ""));

    [Fact]
    public void The_note_counts_when_PowerShell_passes_on_an_old_PWD()
    {
        _variables["PWD"] = Folder["home"];

        Assert.Equal(Caller, Find(notedVariable: Folder["home"]));
    }

    [Fact]
    public void The_note_of_another_shell_does_not_count()
    {
        _variables["PWD"] = Folder["mine"];

        Assert.Equal(Folder["mine"], Find(notedVariable: Caller));
    }

    [Fact]
    public void A_start_by_an_IDE_ignores_the_note_of_an_earlier_run() =>
        Assert.Equal(Folder["project"], Find(notedVariable: "", age: TimeSpan.FromMinutes(5)));

    private string Find(string notedVariable, TimeSpan age = default)
    {
        File.WriteAllLines(Folder["note"], [Caller, "PWD=" + notedVariable]);
        var now = File.GetLastWriteTimeUtc(Folder["note"]) + age;
        return CallerFolder.Find(Folder["project"], Folder["note"], _variables.GetValueOrDefault, now);
    }
}
