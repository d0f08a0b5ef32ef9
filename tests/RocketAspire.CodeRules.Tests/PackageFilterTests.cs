using System.Text.Json.Nodes;
using System.Xml.Linq;

namespace RocketAspire.CodeRules.Tests;

/// <summary>Users pack the filter in <c>src</c>, which spares them the packages of the tests.</summary>
public sealed class PackageFilterTests
{
    [Fact]
    public void The_filter_lists_each_package_of_the_solution()
    {
        var packages = File.ReadAllText(Path.Combine(Repository.Root, "RocketAspire.sln")).Split('"')
            .Where(static text => text.EndsWith(".csproj", StringComparison.Ordinal))
            .Where(static path => XDocument.Load(Path.Combine(Repository.Root, path.Replace('\\', '/')))
                .Descendants("IsPackable").Any(static element => (bool)element));
        var filter = JsonNode.Parse(File.ReadAllText(Path.Combine(Repository.Root, "src", "Packages.slnf")))!;

        Assert.Equal(packages.Order(), filter["solution"]!["projects"]!.AsArray().Select(static path => (string)path!).Order());
    }
}
