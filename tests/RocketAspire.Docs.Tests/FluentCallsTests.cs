using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using RocketAspire.Hosting;

namespace RocketAspire.Docs.Tests;

/// <summary>The reference of the fluent calls has one row for each public extension method of the hosting package.</summary>
public sealed partial class FluentCallsTests
{
    private static readonly string Root = Manual.Root;

    public static TheoryData<string> Folders() => ["docs", "docs/zh-CN"];

    [Theory]
    [MemberData(nameof(Folders))]
    public void The_reference_lists_each_public_call_with_its_parameters_and_no_other(string folder)
    {
        var calls = typeof(RocketMQBuilderExtensions).Assembly.GetExportedTypes()
            .SelectMany(static type => type.GetMethods(BindingFlags.Public | BindingFlags.Static))
            .Where(static method => method.IsDefined(typeof(ExtensionAttribute)))
            .Select(Signature)
            .ToList();
        var listed = Find(CallOfRow(), folder, "fluent-calls.md");

        var problems = calls.Except(listed).Select(static call => $"add a row for {call}")
            .Concat(listed.Except(calls).Select(static call => $"RocketAspire.Hosting has no {call}"))
            .ToList();

        Assert.Contains("AddRocketMQ(name)", calls);
        Assert.True(problems.Count == 0, $"{folder}/fluent-calls.md: {string.Join("; ", problems)}");
    }

    [Theory]
    [MemberData(nameof(Folders))]
    public void Each_switch_of_the_reference_is_on_the_page_of_its_setting(string folder)
    {
        var switches = Find(Switch(), folder, "fluent-calls.md");

        Assert.NotEmpty(switches);
        Assert.Empty(switches.Except(Find(Switch(), folder, "settings.md")).Except(Find(Switch(), folder, "engines.md")));
    }

    /// <summary>As the page writes it: without the receiver, and with a question mark after an optional parameter.</summary>
    private static string Signature(MethodInfo method)
    {
        var parameters = method.GetParameters().Skip(1)
            .Select(static one => one.IsOptional || one.IsDefined(typeof(ParamArrayAttribute)) ? one.Name + "?" : one.Name);
        return $"{method.Name}({string.Join(", ", parameters)})";
    }

    private static List<string> Find(Regex pattern, string folder, string page) =>
        [.. pattern.Matches(File.ReadAllText(Path.Combine(Root, folder, page))).Select(static match => match.Groups[1].Value)];

    [GeneratedRegex(@"^\| `([^`]+)` \|", RegexOptions.Multiline)]
    private static partial Regex CallOfRow();

    [GeneratedRegex("`(--[a-z-]+)")]
    private static partial Regex Switch();
}
