using RocketAspire.Hosting;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Adoption;

/// <param name="Label">What messages call it: its file or its address.</param>
/// <param name="Host">The address or name of its machine.</param>
internal sealed record FoundNode(string Label, string Host, PropertiesFile Settings);

/// <summary>What hand-written files or a running cluster tell, before the nodes have the names and groups of a plan.</summary>
internal sealed class FoundNodes
{
    private readonly List<(string Subject, string Text)> _problems = [];

    /// <summary>Null when it isn't known.</summary>
    public ApacheRelease? Release { get; set; }

    public List<FoundNode> NameServers { get; } = [];

    public List<FoundNode> Brokers { get; } = [];

    /// <summary>What neither the record nor the calls of an AppHost express.</summary>
    public List<string> Remarks { get; } = [];

    /// <summary>The entries of a broker's <c>namesrvAddr</c> or <c>controllerAddr</c>.</summary>
    public static string[] AddressesIn(string? list) =>
        (list ?? "").Split(';', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    public static ApacheRelease? ReleaseOf(string? text)
    {
        if (text is null) return null;
        if (ApacheRelease.Find(text) is { IsSupported: true } release) return release;
        throw new RocketMQSettingException(
            $"--release: '{text}' is not allowed; allowed: a release from {ApacheRelease.Oldest} on, such as 5.3.3");
    }

    /// <summary>Notes why the cluster can't be adopted, and goes on, so that the user learns all reasons in one run.</summary>
    /// <param name="problem">Ends with the way out.</param>
    public void Refuse(string subject, string problem) => _problems.Add((subject, problem));

    public void ThrowIfRefused()
    {
        var problems = _problems.Distinct().GroupBy(static one => one.Text, static one => one.Subject)
            .Select(static same => $"{string.Join(", ", same)}: {same.Key}").ToList();
        if (problems.Count == 0) return;
        throw new RocketMQSettingException(problems is [var only] ? only
            : $"{problems.Count} obstacles:{string.Concat(problems.Select(static (one, index) => $" ({index + 1}) {one}."))}");
    }
}
