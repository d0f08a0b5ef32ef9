using System.Reflection;
using System.Text.RegularExpressions;
using RocketAspire.Operations;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Tests;

/// <summary>Only the folder Changes writes to a cluster, so that no page can leave out a preview or its check.</summary>
public sealed partial class OneWayTests
{
    private static readonly string[] Queries = ["Get", "List", "Scan", "Search", "Find", "Query", "Track", "Read", "Ask"];

    [Fact]
    public void No_other_code_calls_an_operation_that_changes_the_cluster()
    {
        string[] changes =
        [
            .. from type in typeof(PlannedChange).Assembly.GetTypes()
               from method in type.GetMethods(BindingFlags.Public | BindingFlags.Static)
               where method.ReturnType.ToString().Contains(nameof(PlannedChange), StringComparison.Ordinal)
               select $"{type.Name}.{method.Name}(",
        ];
        Assert.Contains("TopicOps.DeleteAsync(", changes);

        Assert.Empty(
            from file in OtherSources()
            from call in changes
            where file.Text.Contains(call, StringComparison.Ordinal)
            select $"{file.Name}: {call}");
    }

    [Fact]
    public void Other_code_uses_only_the_queries_of_the_admin_client()
    {
        var calls = OtherSources().SelectMany(static file => AdminCall().Matches(file.Text), static (file, call) => (file.Name, call));
        Assert.NotEmpty(calls);

        Assert.Empty(
            from one in calls
            where !Queries.Any(verb => one.call.Groups[1].Value.StartsWith(verb, StringComparison.Ordinal))
            select $"{one.Name}: {one.call}");
    }

    private static IEnumerable<(string Name, string Text)> OtherSources() =>
        from folder in Directory.EnumerateDirectories(ConsoleProcess.Sources)
        where Path.GetFileName(folder) is not ("Changes" or "bin" or "obj")
        from file in Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories)
        where Path.GetExtension(file) is ".cs" or ".razor"
        select (Path.GetFileName(file), File.ReadAllText(file));

    [GeneratedRegex(@"\.(?:Topics|Groups|Brokers|Messages|Acl|Users|NameServers|Controllers)\s*\.(\w+)Async\((?<=[aA]dmin[^;]*)")]
    private static partial Regex AdminCall();
}
