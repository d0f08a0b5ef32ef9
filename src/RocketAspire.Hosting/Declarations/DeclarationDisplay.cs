using System.Collections.Immutable;
using System.Globalization;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RocketAspire.Hosting.Readiness;
using RocketAspire.Operations;
using RocketAspire.Operations.Lag;

namespace RocketAspire.Hosting.Declarations;

/// <remarks>While a master is down, the list shows lower bounds and names the broker group, and the properties are unknown.</remarks>
internal sealed class DeclarationDisplay(RocketMQClusterResource cluster, DeclarationSync sync, IServiceProvider services)
{
    private const string Unknown = "unknown";

    private volatile DeclaredFigures? _figures;

    /// <summary>An existing cluster may serve production, so it gets fewer requests.</summary>
    private TimeSpan Interval => TimeSpan.FromSeconds(cluster.Existing is null ? 2 : 10);

    public async Task RunAsync(OperationContext call)
    {
        // That pass reads the large tables of topics, which the figures need too.
        await sync.FirstPass.WaitAsync(call.Token).ConfigureAwait(false);
        using var timer = new PeriodicTimer(Interval);
        do
        {
            await HostTask.TryAsync(services, "the display of topics and groups", () => PollAsync(call)).ConfigureAwait(false);
        }
        while (await timer.WaitForNextTickAsync(call.Token).ConfigureAwait(false));
    }

    /// <summary>Shows the effect of a command at once.</summary>
    public async Task ShowAsync(OperationContext call, IResource child)
    {
        var known = CurrentFigures();
        var reading = child is RocketMQTopicResource topic
            ? known.RefreshTopicAsync(call, topic.TopicName)
            : known.RefreshGroupAsync(call, ((RocketMQConsumerGroupResource)child).GroupName);
        await reading.ConfigureAwait(false);
        await PublishAsync(child, known, await AbsentAsync(call, known).ConfigureAwait(false)).ConfigureAwait(false);
    }

    private static (string Name, string Page, Figure[] Figures) Describe(IResource child, DeclaredFigures known) => child switch
    {
        RocketMQTopicResource { TopicName: var topic } => (topic, "topics", [new("messages", "messages", known.MessagesOf(topic))]),
        RocketMQConsumerGroupResource { GroupName: var group } => (group, "consumers",
        [
            new("backlog", "backlog", known.BacklogOf(group)),
            new("members", "members", known.MembersOf(group)),
            new("deadLetters", "dead letters to resend", known.DeadLettersOf(group)),
        ]),
        _ => throw new ArgumentException("neither a topic nor a group", nameof(child)),
    };

    private async Task PollAsync(OperationContext call)
    {
        var known = CurrentFigures();
        await known.PollAsync(call, sync.Uneven).ConfigureAwait(false);
        var absent = await AbsentAsync(call, known).ConfigureAwait(false);
        foreach (var child in cluster.Declared) await PublishAsync(child, known, absent).ConfigureAwait(false);
    }

    /// <summary>Starts anew when the masters change, so that a sum over fewer masters never counts as the whole.</summary>
    private DeclaredFigures CurrentFigures()
    {
        var masters = ClusterReadiness.Of(cluster).Masters.DistinctBy(static master => master.Group)
            .Select(static master => KeyValuePair.Create(master.Group, master.Address)).ToList();
        if (_figures is { } known && known.Masters.SequenceEqual(masters)) return known;
        var topics = cluster.Declared.OfType<RocketMQTopicResource>().Select(static topic => topic.TopicName);
        var groups = cluster.Declared.OfType<RocketMQConsumerGroupResource>().ToDictionary(
            static group => group.GroupName, static group => group.Declaration.Subscriptions.Select(static one => one.Topic).ToList());
        return _figures = new(masters, [.. topics], groups, cluster.Existing is not null, TimeProvider.System);
    }

    /// <summary>The broker groups without a master that could be asked.</summary>
    private async Task<List<string>> AbsentAsync(OperationContext call, DeclaredFigures known)
    {
        var readiness = ClusterReadiness.Of(cluster);
        var names = cluster.Existing is null
            ? cluster.Topology!.Brokers.Select(static broker => broker.BrokerName)
            : readiness.Masters.Select(static master => master.Group);
        var isUnsure = cluster.Existing is not null && !readiness.HasAllMasters;
        try
        {
            if (isUnsure) names = (await call.ViewAsync().ConfigureAwait(false)).Groups;
        }
        catch (Exception e) when (FigureReader.IsFailure(e))
        {
            // The cluster's health reports the name servers.
        }

        List<string> absent = [.. names.Except(known.Masters.Select(static master => master.Key))];
        return isUnsure && absent.Count == 0 ? ["some brokers"] : absent;
    }

    private async Task PublishAsync(IResource child, DeclaredFigures known, List<string> absent)
    {
        var (name, page, figures) = Describe(child, known);
        var missing = absent.Union(figures.SelectMany(static f => f.Read.Missing)).Order(StringComparer.Ordinal).ToList();
        var isInPlace = cluster.HealthChecks.StatusOf(child) == HealthStatus.Healthy;
        var works = isInPlace ? ClusterReadiness.Of(cluster).StillWorks() : null;
        var summary = string.Join(", ", figures.Select(f => $"{f.Label} {Text(f)}"));
        if (missing.Count > 0) summary += $" (without {string.Join(", ", missing)})";
        List<ResourcePropertySnapshot> properties =
        [
            // The dashboard's list shows this property.
            new(CustomResourceKnownProperties.Source, works is null ? $"{name}: {summary}" : $"{name} {works}: {summary}"),
            .. figures.Select(f => new ResourcePropertySnapshot("rocketmq." + f.Key, Exact(f) ?? Unknown)
            {
                DisplayName = char.ToUpperInvariant(f.Label[0]) + f.Label[1..],
                IsHighlighted = true,
            }),
        ];
        ImmutableArray<UrlSnapshot> links = cluster.ConsoleUrl is { } console
            ? [new(null, $"{console}/{page}/{Uri.EscapeDataString(name)}", IsInternal: false) { DisplayProperties = new("Console") }]
            : [];
        var notifications = services.GetRequiredService<ResourceNotificationService>();
        // Each update wakes the dashboard and all that wait for a resource.
        var shown = notifications.TryGetCurrentState(child.Name, out var state) ? state.Snapshot : null;
        var isShown = shown is not null && !properties.Except(shown.Properties).Any() && !links.Except(shown.Urls).Any();
        if (isShown) return;
        await notifications.PublishUpdateAsync(child, s => s with
        {
            Properties = [.. s.Properties.Where(old => !properties.Exists(one => one.Name == old.Name)), .. properties],
            Urls = [.. s.Urls.Where(old => !links.Any(link => link.Url == old.Url)), .. links],
        }).ConfigureAwait(false);

        string? Exact(Figure figure)
        {
            var isPartial = absent.Count > 0 || figure.Read.Missing.Any();
            return isPartial ? null : figure.Read.Value?.ToString(CultureInfo.InvariantCulture);
        }

        string Text(Figure figure)
        {
            if (Exact(figure) is { } exact) return exact;
            return figure.Read.Value > 0 ? $"at least {figure.Read.Value}" : Unknown;
        }
    }

    private sealed record Figure(string Key, string Label, DeclaredFigure Read);
}
