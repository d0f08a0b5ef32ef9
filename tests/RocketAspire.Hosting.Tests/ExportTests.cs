using System.Reflection;
using RocketAspire.Hosting.Engines;
using RocketAspire.TestSupport;

namespace RocketAspire.Hosting.Tests;

/// <summary>What AppHosts in other languages need.</summary>
public sealed class ExportTests
{
    [Fact]
    public void Each_call_is_exported_or_says_why_not()
    {
        Type[] extensions =
        [
            typeof(RocketMQBuilderExtensions), typeof(RocketMQPublishingExtensions), typeof(RocketMQRunExtensions),
            typeof(RocketMQDeclarationExtensions), typeof(RocketMQExistingExtensions),
        ];
        var calls = extensions.SelectMany(static t =>
            t.GetMethods(BindingFlags.Public | BindingFlags.Static | BindingFlags.DeclaredOnly)).ToList();
        Assert.Contains(calls, static c => c.Name == "PublishAs");
        Assert.Equal(["WithSample"], calls.Where(static c => c.GetCustomAttribute<AspireExportAttribute>() is null).Select(static c => c.Name));
        Assert.All(calls, static c =>
            Assert.True(
                c.GetCustomAttribute<AspireExportAttribute>() is not null
                    || c.GetCustomAttribute<AspireExportIgnoreAttribute>() is { Reason.Length: > 0 }
            )
        );
        Assert.NotNull(typeof(RocketMQClusterResource).GetCustomAttribute<AspireExportAttribute>());
    }

    [Fact]
    public void Without_a_build_the_server_and_the_console_are_found_in_the_package_of_this_library()
    {
        using var package = new TemporaryFolder();
        var library = package["lib/net10.0/RocketAspire.Hosting.dll"];
        foreach (var (program, path) in ((string, string)[])
        [
            (CarriedProgram.Server, "tools/server/RocketAspire.Server.dll"),
            (CarriedProgram.Console, "tools/console/RocketAspire.Console.dll"),
        ])
        {
            Assert.Null(CarriedProgram.InPackage(library, program));
            package.Write(path);
            Assert.Equal(package[path], CarriedProgram.InPackage(library, program));
        }

        Assert.Null(CarriedProgram.InPackage("", CarriedProgram.Server));
    }
}
