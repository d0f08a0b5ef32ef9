namespace RocketAspire.TestSupport.Packages;

/// <summary>A user's program that references a package of this repository.</summary>
/// <param name="Path">The project file below the test's folder, such as <c>shop/Shop.csproj</c>.</param>
public sealed record OutsideProject(string Path, string Package)
{
    public string Sdk { get; init; } = "Microsoft.NET.Sdk";

    public string Framework { get; init; } = "net10.0";

    /// <summary>Further XML of the project file.</summary>
    public string More { get; init; } = "<PropertyGroup><UseAppHost>false</UseAppHost></PropertyGroup>";

    /// <summary>Null selects the folder that <see cref="Feed.FillAsync"/> fills.</summary>
    public string? Source { get; init; }

    /// <summary>False allows only the feed, and the packages that this repository has restored.</summary>
    public bool UsesMachineSources { get; init; }

    public void Write(TemporaryFolder folder, string program, string programFile = "Program.cs")
    {
        var own = Directory.CreateDirectory(System.IO.Path.GetDirectoryName(folder[Path])!).FullName;
        var clear = UsesMachineSources ? "" : "<clear />";
        File.WriteAllText($"{own}/{programFile}", program);
        File.WriteAllText($"{own}/nuget.config", $"""
            <configuration>
              <config><add key="globalPackagesFolder" value="{folder["packages"]}" /></config>
              <packageSources>{clear}<add key="feed" value="{Source ?? folder["feed"]}" /></packageSources>
              <fallbackPackageFolders><clear /><add key="others" value="{Feed.OtherPackages}" /></fallbackPackageFolders>
            </configuration>
            """);
        File.WriteAllText(folder[Path], $"""
            <Project Sdk="{Sdk}">
              <PropertyGroup>
                <OutputType>Exe</OutputType>
                <TargetFramework>{Framework}</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
                <NuGetAudit>false</NuGetAudit>
              </PropertyGroup>
              <ItemGroup><PackageReference Include="{Package}" Version="{Feed.Version}" /></ItemGroup>
              {More}
            </Project>
            """);
    }
}
