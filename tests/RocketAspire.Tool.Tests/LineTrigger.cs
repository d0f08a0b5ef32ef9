namespace RocketAspire.Tool.Tests;

/// <summary>An output that holds its command at the first line with a text, until an action has ended.</summary>
internal sealed class LineTrigger(string text, Func<Task> action) : StringWriter
{
    public bool HasFired { get; private set; }

    public override void WriteLine(string? value)
    {
        if (HasFired || value?.Contains(text, StringComparison.Ordinal) != true) return;
        HasFired = true;
        action().GetAwaiter().GetResult();
    }
}
