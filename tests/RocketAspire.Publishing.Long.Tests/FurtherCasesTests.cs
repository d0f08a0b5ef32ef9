using RocketAspire.Publishing.Tests.Renewal;

namespace RocketAspire.Publishing.Long.Tests;

/// <summary>Component tests with further seeds and targets.</summary>
public sealed class FurtherCasesTests
{
    [Theory]
    [MemberData(nameof(FolderCase.Kinds), MemberType = typeof(FolderCase))]
    public void No_long_sequence_of_changes_separates_a_node_from_its_data(string kind)
    {
        using var changes = new SeededChangesTests();
        Assert.InRange(Enumerable.Range(2, 8).Sum(seed => changes.Run(kind, seed, steps: 25)), 60, 190);
    }

    [Theory]
    [InlineData("kubernetes")]
    [InlineData("hosts")]
    public void Each_switch_and_call_has_an_effect_or_is_named(string kind)
    {
        using var switches = new NothingIgnoredTests();
        switches.Each_switch_and_call_has_an_effect_or_is_named(kind);
    }
}
