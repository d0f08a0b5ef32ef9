using RocketAspire.Production.Programs;

namespace RocketAspire.Production.Deploying;

/// <summary>Looks into the volumes of nodes with a shell, because a cluster that never ran answers no request.</summary>
internal static class EmptyStore
{
    private const string Confirmation = "no-messages";

    /// <summary>The files of logs and queues have names of 20 digits, and hold only zeros until their first entry.</summary>
    /// <param name="folder">Where a container has the volumes.</param>
    public static string[] Command(string folder)
    {
        var offsets = string.Concat(Enumerable.Repeat("[0-9]", 20));
        string[] steps =
        [
            $"bytes=$(find -L {folder} -name lost+found -prune -o -type f -name '{offsets}' -exec sh -c "
                + "'od -An -v -tx1 -N 4096 \"$0\" || echo unread' {} ';')",
            "[ -z \"$(echo $bytes | tr -d ' 0' || echo unread)\" ]",
            "echo " + Confirmation,
        ];
        return ["sh", "-c", string.Join(" && ", steps)];
    }

    public static bool IsConfirmedBy(ProgramAnswer answer) => answer.IsGood && answer.Output.Trim() == Confirmation;
}
