using RocketAspire.Console.Settings;

namespace RocketAspire.Console.Components.Parts;

/// <param name="opened">The target when the form was opened; null for a new one.</param>
public sealed class AlertTargetInput(AlertTarget? opened)
{
    public AlertTarget? Opened => opened;

    public string Name { get; set; } = opened?.Name ?? "";

    public AlertTargetKind Kind { get; set; } = opened?.Kind ?? AlertTargetKind.Webhook;

    /// <summary>Empty keeps the address, which pages never show in full.</summary>
    public string Url { get; set; } = "";

    /// <summary>Empty keeps the secret, unless the address is new.</summary>
    public string Secret { get; set; } = "";

    public string User { get; set; } = opened?.User ?? "";

    public string From { get; set; } = opened?.From ?? "";

    public string To { get; set; } = opened?.To ?? "";

    public string Fingerprint { get; set; } = opened?.Fingerprint ?? "";

    public bool IsMail => Kind == AlertTargetKind.Mail;

    public bool HasSecret => Kind != AlertTargetKind.WeCom;

    public bool HasFingerprint => Kind is AlertTargetKind.Mail or AlertTargetKind.Webhook;

    /// <summary>Takes only the fields that the user has changed, because someone else may have changed the others.</summary>
    /// <param name="current">The target as it is saved now.</param>
    public AlertTarget ApplyTo(AlertTarget? current)
    {
        var target = current ?? new AlertTarget { Name = Name.Trim(), Kind = Kind };
        // A secret stays only with its address. Else the console would send a password to any address that a user enters.
        if (Url.Length > 0 && Url.Trim() != target.Url) target = target with { Url = Url.Trim(), Secret = null };
        if (HasSecret && Secret.Length > 0) target = target with { Secret = Secret };
        if (HasFingerprint) target = target with { Fingerprint = Choose(Fingerprint, opened?.Fingerprint, target.Fingerprint) };
        return !IsMail ? target : target with
        {
            User = Choose(User, opened?.User, target.User),
            From = Choose(From, opened?.From, target.From),
            To = Choose(To, opened?.To, target.To),
        };
    }

    /// <exception cref="SettingsNotSavedException">The target that the form shows no longer exists, or would lose its secret.</exception>
    public IReadOnlyList<AlertTarget> ApplyTo(IReadOnlyList<AlertTarget> targets)
    {
        if (opened is null) return [.. targets, ApplyTo(current: null)];
        if (!targets.Any(one => (one.Name, one.Kind, one.Url) == (opened.Name, opened.Kind, opened.Url)))
            throw new SettingsNotSavedException($"target '{opened.Name}' was removed or got another address since you opened the form");
        if (HasSecret && opened.Secret is not null && ApplyTo(opened).Secret is null)
            throw new SettingsNotSavedException("a new address needs its secret again; to do without one, remove the target and add it");
        return [.. targets.Select(one => one.Name == opened.Name ? ApplyTo(one) : one)];
    }

    private static string? Choose(string entered, string? shown, string? current) =>
        entered == (shown ?? "") ? current : string.IsNullOrWhiteSpace(entered) ? null : entered.Trim();
}
