using RocketAspire.Platform;
using RocketAspire.Production.Failures;
using RocketAspire.Production.Stores;

namespace RocketAspire.Production.Recovery;

/// <summary>Refuses to replace a store that may be the only one with some messages.</summary>
internal static class OwnMessages
{
    public static string HowToSave(string node) =>
        $"to save its messages and go on, add --set-aside {node}, which keeps the store, and then send them again with "
        + "rocketmq message copy, as \"Save the messages of a replaced store\" in docs/recovery.md shows";

    /// <param name="end">Where the log of a running target ends; null for a stopped one.</param>
    /// <exception cref="ToolException">The source lacks a part of the target's log.</exception>
    public static async Task DemandNoneAsync(
        NodeStore target, StoreState state, long? end, NodeStore source, string folder, Action<string> say)
    {
        var own = await new ByteComparison(target, source, say).FirstOwnByteAsync(state, end);
        if (own is null) return;
        List<string> ways = [];
        var restart = "rocketmq restart " + Shell.Word(folder);
        if (source.Node.Broker!.IsMaster) ways.Add($"if {source.Name} has lost messages, recover that node instead");
        else if (end is null) ways.Add($"if its store is intact, {target.Name} only needs a start: {restart}");
        if (state.IsHeld) ways.Add($"before it can start with its store, delete {target.Root}/recovering");
        ways.Add(HowToSave(target.Name));
        throw new ToolException(ToolExit.Failed,
            $"{target.Name} may have messages that {source.Name} lacks, from byte {own} of its log on; {string.Join("; ", ways)}");
    }
}
