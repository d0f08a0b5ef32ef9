using System.Security.Cryptography;
using System.Text;
using RocketAspire.Client;
using RocketAspire.Console.Settings;

namespace RocketAspire.Console.Cluster;

/// <summary>Combines the console's switches with its settings into one list of clusters, and writes changes of that list back.</summary>
/// <remarks>
/// A page can correct the cluster of the switches. The correction names the switches that it replaces, and applies only while they stay the
/// same. So the later decision wins, whether it was made on a page or on the command line.
/// </remarks>
internal sealed class ClusterEntries(ConsoleOptions start)
{
    /// <summary>It has no secret key, so that the settings file gets no copy of the one in <c>--account</c>.</summary>
    private readonly ClusterSettings _ofSwitches = new()
    {
        Name = ConsoleOptions.FirstCluster,
        Namesrv = string.Join(';', start.NameServers),
        Cluster = start.Cluster,
        AccessKey = start.Credentials?.AccessKey,
        Tls = start.Tls,
        TrustAny = start.TrustsAny,
        Vip = start.VipChannel,
        Replaces = ClusterTarget.Of(start).ToString(),
    };

    /// <summary>At least one. That of the switches comes first, and has <see cref="ClusterSettings.Replaces"/>.</summary>
    public IReadOnlyList<ClusterSettings> Of(ConsoleSettings settings)
    {
        var correction = settings.Corrections?.FirstOrDefault(Applies);
        var usesSwitches = start.HasNameServers || settings.Clusters.Count == 0 || correction is not null;
        if (!usesSwitches) return settings.Clusters;
        var first = (correction ?? _ofSwitches) with { Name = _ofSwitches.Name, Replaces = _ofSwitches.Replaces };
        return [first, .. settings.Clusters.Where(one => one.Name != first.Name)];
    }

    public ConsoleOptions OptionsOf(ClusterSettings entry)
    {
        var secret = entry.SecretKey ?? (entry.IsOfSwitches ? start.Credentials?.SecretKey : null);
        return start with
        {
            NameServers = NameServerList.Parse(entry.Namesrv),
            Credentials = entry.AccessKey is { Length: > 0 } key ? new AclCredentials(key, secret ?? "") : null,
            Cluster = entry.Cluster is { Length: > 0 } cluster ? cluster : null,
            ExpectedGroups = entry.IsOfSwitches ? start.ExpectedGroups : [],
            Context = entry.IsOfSwitches ? start.Context : null,
            Tls = entry.Tls || entry.TrustAny,
            TrustsAny = entry.TrustAny,
            VipChannel = entry.Vip,
        };
    }

    /// <summary>Whether a console that an AppHost or the tool presents as that of their cluster would show another.</summary>
    public bool LeavesOwner(ClusterSettings entry)
    {
        if (!start.HasOwner || !entry.IsOfSwitches) return false;
        var keepsSelection = start.Cluster is null || entry.Cluster == start.Cluster;
        return !keepsSelection || !NameServerList.Parse(entry.Namesrv).Intersect(start.NameServers).Any();
    }

    /// <summary>Adds a cluster, or replaces the one of its name.</summary>
    public ConsoleSettings With(ConsoleSettings settings, ClusterSettings entry)
    {
        if (entry.IsOfSwitches) return WithCorrection(settings, entry == _ofSwitches && start.HasNameServers ? null : entry);
        if (settings.Clusters.Any(one => one.Name == entry.Name))
            return settings with { Clusters = [.. settings.Clusters.Select(one => one.Name == entry.Name ? entry : one)] };

        // Without --namesrv, the first listed cluster would take the place of the one at the default address.
        var wouldReplace = !start.HasNameServers && settings.Clusters.Count == 0;
        var kept = wouldReplace ? WithCorrection(settings, Of(settings)[0]) : settings;
        return kept with { Clusters = [.. settings.Clusters, entry] };
    }

    public ConsoleSettings Without(ConsoleSettings settings, ClusterSettings entry) => entry.IsOfSwitches
        ? WithCorrection(settings, null)
        : settings with { Clusters = [.. settings.Clusters.Where(one => one.Name != entry.Name)] };

    /// <summary>Keeps the corrections of other switches, because consoles can share the file.</summary>
    private ConsoleSettings WithCorrection(ConsoleSettings settings, ClusterSettings? correction)
    {
        var all = settings.Corrections?.Where(one => !Applies(one)).ToList() ?? [];
        if (correction is not null) all.Add(correction with { Replaces = SwitchesFor(correction) });
        return settings with { Corrections = all.Count == 0 ? null : all };
    }

    private bool Applies(ClusterSettings correction) => correction.Replaces == SwitchesFor(correction) && !LeavesOwner(correction);

    /// <summary>A new secret in <c>--account</c> ends a correction that has its own. Four digits of a hash don't reveal it.</summary>
    private string? SwitchesFor(ClusterSettings correction) => correction.SecretKey is not null && start.Credentials is { } account
        ? $"{_ofSwitches.Replaces} #{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(account.SecretKey)).AsSpan(0, 2))}"
        : _ofSwitches.Replaces;
}
