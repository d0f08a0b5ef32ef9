using RocketAspire.Console.Changes;

namespace RocketAspire.Console.Tests;

/// <summary>Does with a change what a user does in its dialog.</summary>
internal static class Confirming
{
    /// <summary>Reads the preview and confirms it.</summary>
    public static async Task<Proposal> ConfirmAsync(this PendingChange change)
    {
        var preview = await change.PreviewAsync();
        Assert.True(await change.TryApplyAsync(), "the preview no longer fits");
        return preview;
    }

    /// <summary>Saves a form that has nothing to warn of.</summary>
    public static async Task SaveAsync(this PendingChange change) =>
        Assert.True(await change.TryApplyAsync(), string.Join('\n', change.Preview?.Warnings ?? []));

    /// <summary>Tries a change that must show a preview instead, and returns its warnings.</summary>
    public static async Task<string> StopAsync(this PendingChange change)
    {
        Assert.False(await change.TryApplyAsync(), "the change was made without a preview");
        return string.Join('\n', change.Preview!.Warnings);
    }
}
