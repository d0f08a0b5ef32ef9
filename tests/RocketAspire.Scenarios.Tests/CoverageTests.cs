using System.Reflection;
using System.Reflection.Emit;
using RocketAspire.Cap;
using RocketAspire.Client;
using RocketAspire.Scenarios.Tests.Harness;

namespace RocketAspire.Scenarios.Tests;

/// <summary>A new option or call needs a scenario, so that it is tried on Apache RocketMQ.</summary>
public sealed class CoverageTests
{
    private const BindingFlags Declared =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static | BindingFlags.Instance | BindingFlags.DeclaredOnly;

    /// <summary>Types and members that no scenario uses, with the reason.</summary>
    private static readonly Dictionary<string, string> Exceptions = new(StringComparer.Ordinal)
    {
        [nameof(ControllerAdmin)] = "the scenarios' clusters have no controller; RocketAspire.NodeProcesses.Long.Tests cover it on the engine",
    };

    private static readonly Dictionary<short, OperandType> Operands = typeof(OpCodes).GetFields()
        .Select(static field => (OpCode)field.GetValue(null)!).ToDictionary(static code => code.Value, static code => code.OperandType);

    private static readonly Type[] Published =
    [
        .. ((Type[])[typeof(RocketMQProducer), typeof(RocketMQClientSettings), typeof(RocketMQCapOptions)])
            .SelectMany(static type => type.Assembly.GetExportedTypes()),
    ];

    [Fact]
    public void Each_option_and_each_call_is_used_by_a_scenario()
    {
        var used = UsedByScenarios();
        var unused = Options().Concat(Calls()).Where(member => !used.Contains(KeyOf(member))).Select(NameOf).ToList();
        Runner.AssertNone(
        [
            .. unused.Where(static name => !Exceptions.Keys.Any(key => Covers(key, name)))
                .Select(static name => $"no scenario uses {name}"),
            .. Exceptions.Keys.Where(key => !unused.Exists(name => Covers(key, name))).Select(static key => $"{key} needs no exception"),
        ]);
    }

    [Fact]
    public void The_search_finds_options_and_calls_and_tells_used_from_unused()
    {
        var names = Options().Concat(Calls()).ToLookup(NameOf, KeyOf);
        var used = UsedByScenarios();
        Assert.All(
            ["RocketMQMessage.DeliverAfter", "RocketMQCapOptions.TopicName", "RocketMQClientSettings.UseTls", "UserAdmin.FindAsync"],
            name => Assert.Contains(Assert.Single(names[name]), used));
        Assert.DoesNotContain(Assert.Single(names["ControllerAdmin.ElectMasterAsync"]), used);
    }

    private static bool Covers(string exception, string name) =>
        name == exception || name.StartsWith(exception + '.', StringComparison.Ordinal);

    private static IEnumerable<MethodBase> Options() => Published
        .Where(static type => type.Name.EndsWith("Options", StringComparison.Ordinal)
            || type.Name.EndsWith("Settings", StringComparison.Ordinal) || type == typeof(RocketMQMessage) || type == typeof(TopicScan))
        .SelectMany(static type => type.GetProperties(BindingFlags.Public | BindingFlags.Instance | BindingFlags.DeclaredOnly))
        .Select(static property => property.GetSetMethod() ?? property.GetGetMethod()!);

    private static IEnumerable<MethodBase> Calls() => Published
        .Where(static type => type.Name.EndsWith("Admin", StringComparison.Ordinal)
            || type == typeof(RocketMQProducer) || type == typeof(RocketMQConsumer) || type == typeof(RocketMQLitePullConsumer)
            || type == typeof(RocketMQReceiver))
        .SelectMany(static type => type.GetMethods(Declared))
        .Where(static method => method is { IsPublic: true, IsSpecialName: false, Name: not nameof(IAsyncDisposable.DisposeAsync) });

    private static string NameOf(MethodBase member) =>
        $"{member.DeclaringType!.Name}.{(member.IsSpecialName ? member.Name[4..] : member.Name)}";

    private static (Module Module, int Token) KeyOf(MethodBase member) => (member.Module, member.MetadataToken);

    /// <summary>What the classes with scenarios and their helpers call, including their lambdas and state machines.</summary>
    private static HashSet<(Module Module, int Token)> UsedByScenarios() =>
    [
        .. ScenarioMethod.All.Select(static scenario => scenario.Method.DeclaringType!)
            .Union([typeof(Scenario), typeof(Clients), typeof(Inbox), typeof(Wire), typeof(Cluster)])
            .SelectMany(WithNested)
            .SelectMany(static type => type.GetMethods(Declared))
            .SelectMany(CalledBy)
            .Select(KeyOf),
    ];

    private static IEnumerable<Type> WithNested(Type type) => type.GetNestedTypes(Declared).SelectMany(WithNested).Append(type);

    private static IEnumerable<MethodBase> CalledBy(MethodInfo method)
    {
        var code = method.GetMethodBody()?.GetILAsByteArray() ?? [];
        for (var at = 0; at < code.Length;)
        {
            // The instructions of two bytes begin with 0xFE.
            var operand = Operands[code[at++] is var first and not 0xFE ? first : (short)(0xFE00 | code[at++])];
            if (operand == OperandType.InlineMethod)
            {
                yield return method.Module.ResolveMethod(
                    BitConverter.ToInt32(code, at), method.DeclaringType!.GetGenericArguments(), method.GetGenericArguments())!;
            }

            at += operand switch
            {
                OperandType.InlineNone => 0,
                OperandType.ShortInlineBrTarget or OperandType.ShortInlineI or OperandType.ShortInlineVar => 1,
                OperandType.InlineVar => 2,
                OperandType.InlineI8 or OperandType.InlineR => 8,
                OperandType.InlineSwitch => 4 + (4 * BitConverter.ToInt32(code, at)),
                _ => 4,
            };
        }
    }
}
