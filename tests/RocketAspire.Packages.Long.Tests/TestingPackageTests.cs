using System.IO.Compression;
using System.Reflection;
using System.Xml.Linq;
using RocketAspire.Testing;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Packages;

namespace RocketAspire.Packages.Long.Tests;

/// <summary>What a project gets that takes the package instead of this repository.</summary>
public sealed class TestingPackageTests(TestingPackageTests.PackedFeed packed)
    : TemporaryFolderCase, IClassFixture<TestingPackageTests.PackedFeed>
{
    [Fact]
    public async Task A_project_that_has_only_the_package_starts_a_server_and_sees_no_type_of_the_engine()
    {
        WriteProject("RocketAspire.Testing", """
            using RocketAspire.Testing;

            await using var server = await RocketMQTestServer.StartAsync();
            await server.CreateTopicAsync("orders");
            Console.WriteLine($"{server.Broker.Name}: {(await server.GetMessagesAsync("orders")).Count} messages");
            """);
        Assert.Equal((0, "broker-a: 0 messages\n"), await Programs.RunAsync(Folder["consumer"], null, "dotnet", "run"));

        WriteProject("RocketAspire.Testing", "Console.WriteLine(typeof(RocketAspire.Broker.EmbeddedBroker));");
        var (code, output) = await Programs.RunAsync(Folder["consumer"], null, "dotnet", "build", "-v", "q", "--nologo");
        Assert.NotEqual(0, code);
        Assert.Contains("error CS0234", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_second_package_brings_the_proxy_and_ASP_NET_Core()
    {
        WriteProject("RocketAspire.Testing.Proxy", """
            using RocketAspire.Testing;

            await using var server = await RocketMQTestServer.StartAsync();
            await using var proxy = await RocketMQTestProxy.StartAsync(server);
            Console.WriteLine(proxy.Endpoint.Split(':')[0]);
            """);
        Assert.Equal((0, "127.0.0.1\n"), await Programs.RunAsync(Folder["consumer"], null, "dotnet", "run"));
    }

    [Fact]
    public async Task The_package_carries_the_engine_and_depends_on_the_released_packages_of_its_version()
    {
        await using var package = await ZipFile.OpenReadAsync(
            Path.Combine(packed.Folder, $"RocketAspire.Testing.{Feed.Version}.nupkg"), Ct);
        var names = package.Entries.Select(static entry => entry.FullName)
            .Where(static name => name.EndsWith(".dll", StringComparison.Ordinal)).Order(StringComparer.Ordinal);
        Assert.Equal(
            [
                "lib/net10.0/RocketAspire.Broker.dll", "lib/net10.0/RocketAspire.Faults.dll", "lib/net10.0/RocketAspire.Local.dll",
                "lib/net10.0/RocketAspire.NameServer.dll", "lib/net10.0/RocketAspire.Raft.dll", "lib/net10.0/RocketAspire.Store.dll",
                "lib/net10.0/RocketAspire.Testing.dll", "ref/net10.0/RocketAspire.Testing.dll",
            ],
            names);
        await using var spec = await package.GetEntry("RocketAspire.Testing.nuspec")!.OpenAsync(Ct);
        var dependencies = (await XDocument.LoadAsync(spec, LoadOptions.None, Ct)).Descendants()
            .Where(static element => element.Name.LocalName == "dependency")
            .ToDictionary(static element => (string)element.Attribute("id")!, static element => (string)element.Attribute("version")!);
        Assert.Equal(
            ["RocketAspire.Client", "RocketAspire.Clusters", "RocketAspire.Protocol", "RocketAspire.Remoting", "YamlDotNet"],
            dependencies.Keys.Order());
        Assert.All(dependencies, static needed => Assert.Equal(needed.Key != "YamlDotNet", needed.Value == $"[{Feed.Version}]"));
    }

    [Fact]
    public void The_test_API_speaks_of_released_packages_only()
    {
        string[] released =
        [
            "RocketAspire.Testing", "RocketAspire.Client.Core", "RocketAspire.Protocol", "RocketAspire.Remoting",
            "Microsoft.Extensions.Logging.Abstractions", "Microsoft.Extensions.Hosting.Abstractions",
            "Microsoft.Extensions.DependencyInjection.Abstractions",
        ];
        var spoken = typeof(RocketMQTestServer).Assembly.GetExportedTypes().SelectMany(static type => type.GetMembers()).SelectMany(TypesOf)
            .SelectMany(static type => type.GetGenericArguments().Append(type))
            .Select(static type => type.Assembly.GetName().Name!).Distinct(StringComparer.Ordinal);

        Assert.DoesNotContain(spoken, name => !name.StartsWith("System.", StringComparison.Ordinal) && !released.Contains(name));
    }

    private static IEnumerable<Type> TypesOf(MemberInfo member) => member switch
    {
        MethodInfo method => [method.ReturnType, .. method.GetParameters().Select(static parameter => parameter.ParameterType)],
        ConstructorInfo constructor => constructor.GetParameters().Select(static parameter => parameter.ParameterType),
        PropertyInfo property => [property.PropertyType],
        _ => [],
    };

    private void WriteProject(string package, string program) =>
        new OutsideProject("consumer/Consumer.csproj", package) { Source = packed.Folder }.Write(Folder, program);

    /// <summary>The packages, made once for all of these tests.</summary>
    public sealed class PackedFeed : IAsyncLifetime
    {
        private readonly TemporaryFolder _folder = new();

        public string Folder => _folder["feed"];

        public async ValueTask InitializeAsync() =>
            await Feed.FillAsync(_folder, [.. Feed.Client, "RocketAspire.Clusters", "RocketAspire.Testing", "RocketAspire.Testing.Proxy"]);

        public ValueTask DisposeAsync()
        {
            _folder.Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
