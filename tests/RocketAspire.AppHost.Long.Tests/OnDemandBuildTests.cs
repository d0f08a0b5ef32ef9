using RocketAspire.Hosting.Standalone;
using RocketAspire.TestSupport;

namespace RocketAspire.AppHost.Long.Tests;

/// <summary>The checkout's AppHost runs a build of the SDK.</summary>
public sealed class OnDemandBuildTests : IDisposable
{
    private static readonly DateTime Built = new(2026, 1, 2, 0, 0, 0, DateTimeKind.Utc);

    private readonly TemporaryFolder _checkout = new();
    private readonly OnDemandProject _project;

    public OnDemandBuildTests()
    {
        Write("src/Web/Web.csproj", Built.AddDays(-1));
        _project = new(_checkout["src/Web/Web.csproj"], "Debug", _checkout.Path);
    }

    public void Dispose() => _checkout.Dispose();

    [Fact]
    public async Task A_failed_build_returns_its_errors()
    {
        Assert.SkipUnless(HasSdk(), "no SDK is installed");

        Assert.Contains("MSB4025", await _project.BuildAsync(TestContext.Current.CancellationToken), StringComparison.Ordinal);
        Assert.False(_project.IsCurrent);

        // Under Wine the tests run on a runtime alone.
        static bool HasSdk() => Directory.Exists(Path.Combine(Path.GetDirectoryName(typeof(object).Assembly.Location)!, "../../../sdk"));
    }

    private void Write(string file, DateTime time)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_checkout[file])!);
        File.WriteAllText(_checkout[file], "");
        File.SetLastWriteTimeUtc(_checkout[file], time);
        foreach (var folder in Directory.GetDirectories(_checkout.Path, "*", SearchOption.AllDirectories))
            Directory.SetLastWriteTimeUtc(folder, Built.AddDays(-1));
    }
}
