using RocketAspire.Hosting.Standalone;
using RocketAspire.TestSupport;

namespace RocketAspire.AppHost.Long.Tests;

/// <summary>The checkout's AppHost runs a build of the SDK.</summary>
public sealed class OnDemandBuildTests
{
    [Fact]
    public async Task A_failed_build_returns_its_errors()
    {
        Assert.SkipUnless(HasSdk(), "no SDK is installed");
        using var checkout = new TemporaryFolder();
        checkout.Write("src/Web/Web.csproj");
        var project = new OnDemandProject(checkout["src/Web/Web.csproj"], "Debug", checkout.Path);

        Assert.Contains("MSB4025", await project.BuildAsync(TestContext.Current.CancellationToken), StringComparison.Ordinal);
        Assert.Equal((false, false), (project.WasBuilt, project.IsCurrent));

        // Under Wine the tests run on a runtime alone.
        static bool HasSdk() => Directory.Exists(Path.Combine(Path.GetDirectoryName(typeof(object).Assembly.Location)!, "../../../sdk"));
    }
}
