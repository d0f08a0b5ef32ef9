using System.Xml.Linq;

namespace RocketAspire.CodeRules.Tests;

/// <summary>A new solution gets the versions with which this repository is tested.</summary>
public sealed class TemplateVersionTests
{
    private const string Template = "templates/rocketaspire/";

    [Fact]
    public void The_template_has_the_packages_of_the_repository()
    {
        var ours = Versions("Directory.Packages.props");
        var pinned = Directory.GetFiles(Path.Combine(Repository.Root, Template), "*.csproj", SearchOption.AllDirectories)
            .SelectMany(static project => XElement.Load(project).Descendants("PackageReference"))
            .Select(static package => (Name: package.Attribute("Include")!.Value, Version: package.Attribute("Version")?.Value)).ToList();
        Assert.NotEmpty(pinned);
        Assert.All(pinned, package => Assert.Equal(
            package.Name.StartsWith("RocketAspire.", StringComparison.Ordinal) ? "$(RocketAspireVersion)" : ours[package.Name],
            package.Version));
    }

    [Fact]
    public void The_template_has_the_Aspire_SDK_of_the_repository() => Assert.Equal(
        Load("RocketAspire.AppHost/RocketAspire.AppHost.csproj").Attribute("Sdk")!.Value,
        Load(Template + "My-Shop.App.AppHost/My-Shop.App.AppHost.csproj").Attribute("Sdk")!.Value);

    [Theory]
    [InlineData("global.json")]
    [InlineData(".config/dotnet-tools.json")]
    public void The_template_has_the_tools_of_the_repository(string file) =>
        Assert.Equal(Repository.Lines(file), Repository.Lines(Template + file));

    [Fact]
    public void The_template_has_the_resilience_pipelines_of_the_repository()
    {
        const string Pipelines = "ServiceDefaults/RocketMQResilience.cs";

        Assert.Equal(Code($"RocketAspire.{Pipelines}"), Code($"{Template}My-Shop.App.{Pipelines}"));

        static IEnumerable<string> Code(string file) =>
            Repository.Lines(file).SkipWhile(static line => !line.StartsWith("namespace ", StringComparison.Ordinal)).Skip(1);
    }

    private static Dictionary<string, string> Versions(string file)
    {
        var project = Load(file);
        var aspire = (string?)project.Descendants("AspireVersion").SingleOrDefault();
        return project.Descendants("PackageVersion").Where(static package => package.Attribute("Include") is not null).ToDictionary(
            static package => package.Attribute("Include")!.Value,
            package => package.Attribute("Version")!.Value.Replace("$(AspireVersion)", aspire, StringComparison.Ordinal));
    }

    private static XElement Load(string file) => XElement.Load(Path.Combine(Repository.Root, file));
}
