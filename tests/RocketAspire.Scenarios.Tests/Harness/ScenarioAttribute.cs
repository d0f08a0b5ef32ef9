namespace RocketAspire.Scenarios.Tests.Harness;

internal enum Setup
{
    /// <summary>Two masters with Apache's defaults, except for sizes and times.</summary>
    Defaults,

    /// <summary>One master with SQL92, recall, the trace topic, accounts and a certificate that clients can check.</summary>
    Switched,
}

/// <summary>
/// Marks a static method that takes a <see cref="Scenario"/>. The method asserts what must be true on every cluster. It returns what
/// may differ between releases as a short text, which is the same in each run.
/// </summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class ScenarioAttribute(Setup setup = Setup.Defaults) : Attribute
{
    public Setup Setup => setup;

    /// <summary>The scenario sends requests that a proxy doesn't serve.</summary>
    public bool DirectOnly { get; set; }

    /// <summary>
    /// The scenario changes the whole cluster, so it runs after the others, and never on a cluster that the tests didn't start.
    /// </summary>
    public bool Alone { get; set; }

    /// <summary>The result on the engine without <c>behaveLike</c>; null: that of the newest release in the table.</summary>
    public string? EngineDefault { get; set; }
}
