using RocketAspire.Console.Settings;

namespace RocketAspire.Console.Components.Parts;

/// <param name="opened">The rules when the form was opened.</param>
internal sealed class AlertRulesInput(AlertRules opened)
{
    public AlertRules Opened => opened;

    public NumberInput BacklogMessages { get; } = Limit(opened.BacklogMessages);

    public NumberInput BacklogMinutes { get; } = Limit(opened.BacklogMinutes);

    public NumberInput DeadLetters { get; } = Limit(opened.DeadLetters);

    public NumberInput DiskPercent { get; } = new(opened.DiskPercent, 0, 100);

    public NumberInput AfterSeconds { get; } = new(opened.AfterSeconds, 0, 86_400);

    public bool LostNodes { get; set; } = opened.LostNodes;

    public string IgnoredGroups { get; set; } = opened.IgnoredGroups;

    public string Language { get; set; } = opened.Language;

    public string TimeZone { get; set; } = opened.TimeZone;

    public bool AreNumbersValid =>
        BacklogMessages.IsValid && BacklogMinutes.IsValid && DeadLetters.IsValid && DiskPercent.IsValid && AfterSeconds.IsValid;

    /// <summary>Takes only the fields that the user has changed, because someone else may have changed the others.</summary>
    public AlertRules ApplyTo(AlertRules current) => current with
    {
        BacklogMessages = BacklogMessages.Changed ?? current.BacklogMessages,
        BacklogMinutes = BacklogMinutes.Changed ?? current.BacklogMinutes,
        DeadLetters = DeadLetters.Changed ?? current.DeadLetters,
        DiskPercent = DiskPercent.Changed ?? current.DiskPercent,
        AfterSeconds = AfterSeconds.Changed ?? current.AfterSeconds,
        LostNodes = LostNodes == opened.LostNodes ? current.LostNodes : LostNodes,
        IgnoredGroups = IgnoredGroups == opened.IgnoredGroups ? current.IgnoredGroups : IgnoredGroups.Trim(),
        Language = Language == opened.Language ? current.Language : Language,
        TimeZone = TimeZone == opened.TimeZone ? current.TimeZone : TimeZone.Trim(),
    };

    public bool HasUnsaved(AlertRules current) => !AreNumbersValid || ApplyTo(current) != current;

    private static NumberInput Limit(long value) => new(int.CreateSaturating(value), 0, int.MaxValue);
}
