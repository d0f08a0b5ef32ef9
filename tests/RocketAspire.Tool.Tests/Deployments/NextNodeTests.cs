using RocketAspire.Production.Restarting;

namespace RocketAspire.Tool.Tests.Deployments;

/// <summary>The choice of the next node, as a table.</summary>
/// <remarks>
/// A node's first letter is its group, or n for a name server. Behind its name, * says that it is pending, ! that it leads, and c that it
/// uses controllers. Semicolons separate the faults, and each fault lists its suspects.
/// </remarks>
public sealed class NextNodeTests
{
    [Theory]
    [InlineData("n1 a1! a2", null, null)]
    [InlineData("a1!* a2* n1 n2*", null, "n2")]
    [InlineData("n1 a1!* a2* b1!* b2*", null, "a2")]
    [InlineData("n1 a1!* a2 b1!* b2*", "a", "a1")]
    [InlineData("n1 a1! a2 b1!* b2*", "a", "b2")]
    [InlineData("n1 a1!* a2* b1!* b2", "b", "b1")]
    [InlineData("n1 a1* a2 a3!*", "a", "a1")]
    [InlineData("n1 a1* a2! a3*", "a", "a1")]
    [InlineData("n1* a1!* a2", "a", "n1")]
    public void In_a_sound_cluster_name_servers_go_first_and_then_each_group_with_its_leader_last(
        string nodes, string? current, string? next) =>
        Assert.Equal(new(next, null), NextNode.Choose(StateOf(nodes, "") with { CurrentGroup = current }));

    [Theory]
    [InlineData("n1* a1! a2*", "a2", false, null)]
    [InlineData("n1* a1! a2*", "a2", true, "a2")]
    [InlineData("n1* a1! a2*", "a2; a1 a2", true, "a2")]
    [InlineData("n1* a1!* a2", "a2", true, null)]
    [InlineData("n1* a1!* a2*", "a1 a2", true, null)]
    [InlineData("n1* a1!* a2* b1!* b2*", "a2; b2", true, null)]
    [InlineData("n1* a1!* a2*", "-", true, null)]
    [InlineData("n1 a1! a2", "a2", true, null)]
    public void A_fault_stops_the_restart_unless_it_is_old_and_one_pending_node_explains_all(
        string nodes, string faults, bool areOld, string? next) =>
        Assert.Equal(new(next, next is null ? 0 : null), NextNode.Choose(StateOf(nodes, faults) with { AreFaultsOld = areOld }));

    [Theory]
    [InlineData("n1*c a1! b1c", "b1", true, "n1", null)]
    [InlineData("n1*c a1! b1c", "b1", false, null, 0)]
    [InlineData("n1* a1! b1c", "b1", true, null, 0)]
    [InlineData("n1*c a1! b1c", "b1; a1", true, null, 1)]
    [InlineData("n1*c n2c b1c", "n2", true, null, 0)]
    [InlineData("n1c a1!* b1c", "b1", true, null, 0)]
    public void A_group_that_awaits_its_controllers_doesn_t_keep_them_from_starting(
        string nodes, string faults, bool lacksControllers, string? next, int? fault) =>
        Assert.Equal(new(next, fault), NextNode.Choose(StateOf(nodes, faults) with { LacksControllers = lacksControllers }));

    private static RestartState StateOf(string nodes, string faults) => new(
        [
            .. nodes.Split(' ').Select(static word => new RestartNode(word[..2], word[0] == 'n' ? null : word[..1])
            {
                IsPending = word.Contains('*'),
                Leads = word.Contains('!'),
                UsesControllers = word.EndsWith('c'),
            }),
        ],
        [.. faults.Split("; ", StringSplitOptions.RemoveEmptyEntries).Select(static fault => fault == "-" ? [] : fault.Split(' '))]);
}
