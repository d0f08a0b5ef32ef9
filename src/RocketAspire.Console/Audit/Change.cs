namespace RocketAspire.Console.Audit;

/// <param name="Action">What is done, in English; the page translates it.</param>
/// <param name="Subject">The topic, group, broker or account that changes.</param>
/// <param name="Before">The old value; null when there is none.</param>
/// <param name="After">The new value; null when there is none.</param>
public sealed record Change(string Action, string Subject, string? Before = null, string? After = null)
{
    public override string ToString() =>
        $"{Action}{(Subject.Length > 0 ? $": {Subject}" : "")}{(After is { Length: > 0 } ? $", {After}" : "")}";
}

/// <param name="User">Who made it; null in a console without a login.</param>
/// <param name="Cluster">The name of the changed cluster in this console; of the first one its name servers.</param>
/// <param name="Problem">Why the change failed; a part of it may have succeeded. Null after success.</param>
/// <param name="NameServers">Those of the cluster; null in the entries of 0.5.0.</param>
public sealed record AuditEntry(
    DateTimeOffset At,
    string? User,
    string Cluster,
    string Action,
    string Subject,
    string? Before,
    string? After,
    string? Problem,
    IReadOnlyList<string>? NameServers = null
);
