using RocketAspire.Hosting.Standalone;
using RocketAspire.TestSupport;

namespace RocketAspire.Hosting.Tests;

public sealed class OnDemandProjectTests : TemporaryFolderCase
{
    private static readonly DateTime Built = new(2026, 1, 2, 0, 0, 0, DateTimeKind.Utc);

    private readonly OnDemandProject _project;

    public OnDemandProjectTests()
    {
        Write("src/Web/Web.csproj", Built.AddDays(-1));
        _project = new(Folder["src/Web/Web.csproj"], "Debug", Folder.Path);
    }

    [Fact]
    public void A_build_in_another_configuration_does_not_count()
    {
        Write("src/Web/bin/Release/net10.0/built.stamp", Built);

        Assert.Equal((false, false), (_project.WasBuilt, _project.IsCurrent));
    }

    [Theory]
    [InlineData("src/Web/Pages/Home.razor", false)]
    [InlineData("src/Library/Client.cs", false)]
    [InlineData("samples/Shared/Order.cs", false)]
    [InlineData("Directory.Packages.props", false)]
    [InlineData("src/Library/obj/project.assets.json", true)]
    [InlineData("src/Library/bin/Debug/Library.dll", true)]
    [InlineData("src/Web/.DS_Store", true)]
    [InlineData("README.md", true)]
    public void Only_a_newer_source_asks_for_another_build(string changed, bool isCurrent)
    {
        Write("src/Web/bin/Debug/net10.0/built.stamp", Built);
        Write(changed, Built.AddSeconds(1));

        Assert.Equal((true, isCurrent), (_project.WasBuilt, _project.IsCurrent));
    }

    [Fact]
    public void A_deleted_source_asks_for_another_build()
    {
        Write("src/Web/bin/Debug/net10.0/built.stamp", Built);
        Write("src/Web/Pages/Home.razor", Built);
        Assert.True(_project.IsCurrent);

        File.Delete(Folder["src/Web/Pages/Home.razor"]);

        Assert.False(_project.IsCurrent);
    }

    private void Write(string file, DateTime time)
    {
        Folder.Write(file);
        File.SetLastWriteTimeUtc(Folder[file], time);
        foreach (var folder in Directory.GetDirectories(Folder.Path, "*", SearchOption.AllDirectories))
            Directory.SetLastWriteTimeUtc(folder, Built.AddDays(-1));
    }
}
