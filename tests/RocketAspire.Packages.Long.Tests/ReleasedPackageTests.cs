using System.Formats.Tar;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Packages;

namespace RocketAspire.Packages.Long.Tests;

/// <summary>
/// Programs that were compiled against the packages of a released version run with today's. No feed holds those packages, so they
/// are built from the release's commit.
/// </summary>
[Collection(nameof(ReleasedPackageTests))]
public abstract class ReleasedPackageTests(ReleasedPackageTests.Release release)
{
    [Theory]
    [InlineData("RocketAspire.Client")]
    [InlineData("RocketAspire.Client.Core")]
    [InlineData("RocketAspire.Clusters")]
    [InlineData("RocketAspire.Hosting")]
    [InlineData("RocketAspire.Protocol")]
    [InlineData("RocketAspire.Remoting")]
    [Trait("Run", "Full")]
    public async Task A_package_replaces_the_released_one(string package)
    {
        var (code, output) = await release.CompareAsync(package, package);
        Assert.True(code == 0, output);
    }

    /// <summary>Else the tests above would pass without a comparison.</summary>
    [Fact]
    [Trait("Run", "Full")]
    public async Task A_package_without_the_released_types_is_refused()
    {
        var (code, output) = await release.CompareAsync("RocketAspire.Client.Core", "RocketAspire.Client");
        Assert.NotEqual(0, code);
        Assert.Contains("RocketAspire.Client.dll", output, StringComparison.Ordinal);
    }

    /// <summary>The released packages, made once for all of these tests.</summary>
    /// <param name="added">Packages that the first version lacks.</param>
    public abstract class Release(string commit, string version, params string[] added) : IAsyncLifetime
    {
        // The server and the console that the hosting package carries are no API, and take long to build.
        private const string LibraryOnly = "-p:TargetsForTfmSpecificContentInPackage=";

        private static readonly string[] Packages = [.. Feed.Client, "RocketAspire.Clusters", "RocketAspire.Hosting"];

        private readonly TemporaryFolder _folder = new();
        private string? _missing;

        public async ValueTask InitializeAsync()
        {
            var (isUnknown, problem) = await Programs.RunAsync(Checkout.Root, null, "git", "archive", "-o", _folder["source.tar"], commit);
            if (isUnknown != 0)
            {
                _missing = $"the released commit {commit} isn't in this checkout: {problem}";
                return;
            }

            Directory.CreateDirectory(_folder["source"]);
            await TarFile.ExtractToDirectoryAsync(_folder["source.tar"], _folder["source"], false, TestContext.Current.CancellationToken);
            // Newer compilers may warn of more.
            await Feed.PackAsync(
                _folder["source"], [.. Packages, .. added], _folder["released"], "-c", Feed.Configuration, LibraryOnly,
                "-p:TreatWarningsAsErrors=false", "-p:RunAnalyzers=false");
            await Feed.CopySourcesAsync(_folder["today"]);
        }

        public ValueTask DisposeAsync()
        {
            _folder.Dispose();
            GC.SuppressFinalize(this);
            return ValueTask.CompletedTask;
        }

        /// <summary>Packs a project and fails where the released package has what the new one lacks.</summary>
        public async Task<(int Code, string Output)> CompareAsync(string package, string released)
        {
            if (_missing is not null) Assert.Skip(_missing);
            // The SDK compares only when this file is older than what is packed.
            var compared = _folder[$"{package}-{released}.compared"];
            var result = await Programs.RunAsync(
                TimeSpan.FromMinutes(15), _folder["today"], null, "dotnet", "pack", $"src/{package}", "-c", Feed.Configuration,
                "-o", _folder["new"], "-v", "q", "--nologo", "-m:1", LibraryOnly, $"-p:_ApiCompatValidatePackageSemaphoreFile={compared}",
                $"-p:PackageValidationBaselinePath={_folder[$"released/{released}.{version}.nupkg"]}");
            Assert.True(result.Code != 0 || File.Exists(compared), $"{package} was packed without a comparison: {result.Output}");
            return result;
        }
    }
}

public sealed class FirstVersion() : ReleasedPackageTests.Release("b95f2ab5", "0.1.0");

public sealed class SecondVersion() : ReleasedPackageTests.Release("d818bd3d", "0.2.0", "RocketAspire.EntityFrameworkCore");

public sealed class ThirdVersion() : ReleasedPackageTests.Release("1f595c5a", "0.3.0", "RocketAspire.EntityFrameworkCore");

public sealed class FourthVersion() : ReleasedPackageTests.Release("87fd3633", "0.4.0", "RocketAspire.EntityFrameworkCore");

public sealed class FirstVersionPackageTests(FirstVersion release) : ReleasedPackageTests(release), IClassFixture<FirstVersion>;

public sealed class SecondVersionPackageTests(SecondVersion release) : ReleasedPackageTests(release), IClassFixture<SecondVersion>
{
    [Fact]
    [Trait("Run", "Full")]
    public Task The_outbox_package_replaces_the_released_one() =>
        A_package_replaces_the_released_one("RocketAspire.EntityFrameworkCore");
}

public sealed class ThirdVersionPackageTests(ThirdVersion release) : ReleasedPackageTests(release), IClassFixture<ThirdVersion>
{
    [Fact]
    [Trait("Run", "Full")]
    public Task The_outbox_package_replaces_the_released_one() =>
        A_package_replaces_the_released_one("RocketAspire.EntityFrameworkCore");
}

public sealed class FourthVersionPackageTests(FourthVersion release) : ReleasedPackageTests(release), IClassFixture<FourthVersion>
{
    [Fact]
    [Trait("Run", "Full")]
    public Task The_outbox_package_replaces_the_released_one() =>
        A_package_replaces_the_released_one("RocketAspire.EntityFrameworkCore");
}
