using Aspire.Hosting.ApplicationModel;

namespace RocketAspire.Hosting.Survival;

/// <summary>The moments at which one service has yet to die. One crash can serve a send, an acknowledgement and the downtime.</summary>
internal sealed class CrashPlan(IResource service, IEnumerable<string> topics, IEnumerable<ActiveGroup> groups)
{
    /// <summary>Work that a handler has put off is rarely done within the first one. A slow machine gets the next.</summary>
    private static readonly TimeSpan[] Tolerances = [TimeSpan.FromMilliseconds(50), TimeSpan.FromMilliseconds(200), TimeSpan.MaxValue];

    private readonly Queue<string> _topics = new(topics);
    private readonly Queue<ActiveGroup> _groups = new(groups);
    private int _lateTries;

    public IResource Service => service;

    /// <summary>The topic of the next send to die after; null when none is left.</summary>
    public string? Topic => _topics.TryPeek(out var topic) ? topic : null;

    /// <summary>The group of the next acknowledgement to die after; null when none is left.</summary>
    public ActiveGroup? Group => _groups.TryPeek(out var group) ? group : null;

    /// <summary>How old that acknowledgement may be.</summary>
    public TimeSpan Tolerance => Tolerances[_lateTries];

    /// <summary>Whether the other services have met this one's absence.</summary>
    public bool WasMissed { get; set; }

    public bool IsDone => WasMissed && Topic is null && Group is null;

    /// <summary>Returns a plan for each service that may crash, and notes each moment that none of them has.</summary>
    public static async Task<List<CrashPlan>> ForEachServiceAsync(SurvivalStage stage, CancellationToken token)
    {
        await stage.Roles.LearnSendersAsync(stage.Traffic, token).ConfigureAwait(false);
        foreach (var group in stage.Traffic.Groups.Where(group => stage.Roles.ConsumersOf(group).Count == 0))
            stage.Scope.Note($"No crash followed an acknowledgement of group {group.Name}, because no service of the AppHost runs it.");
        foreach (var topic in stage.Traffic.Topics.Where(topic => stage.Roles.SendersOf(topic).Count == 0))
            stage.Scope.Note($"No crash followed a send to topic {topic}, because no service of the AppHost sends to it.");
        List<CrashPlan> plans = [];
        foreach (var service in stage.Services.All.Intersect(stage.Services.Running))
        {
            if (stage.Services.IsSpared(service)) stage.Scope.Note($"The options spare {service.Name} in the round Crash.");
            else plans.Add(new(service, TopicsOf(stage, service), GroupsOf(stage, service)));
        }

        return plans;
    }

    public void EndSend() => _topics.Dequeue();

    public void EndAcknowledgement()
    {
        _groups.Dequeue();
        _lateTries = 0;
    }

    public void NoteLateness() => _lateTries++;

    private static List<string> TopicsOf(SurvivalStage stage, IResource service)
    {
        var topics = stage.Traffic.Topics.Where(topic => stage.Roles.SendersOf(topic).Contains(service)).ToList();
        if (topics.Count == 0 || stage.Answers.IsPossible) return topics;
        stage.Scope.Note(
            $"{service.Name} didn't crash between a stored send and its answer, because these brokers can't hold an answer back. "
            + "The embedded engine and synchronous masters can.");
        return [];
    }

    private static List<ActiveGroup> GroupsOf(SurvivalStage stage, IResource service)
    {
        var groups = stage.Traffic.Groups.FindAll(group => stage.Roles.ConsumersOf(group).Contains(service));
        foreach (var group in groups.Where(Broadcasts))
            stage.Scope.Note($"No crash followed an acknowledgement of group {group.Name}, because it broadcasts.");
        groups.RemoveAll(Broadcasts);
        return groups;

        static bool Broadcasts(ActiveGroup group) => group.Kind == ConsumerKind.Broadcast;
    }
}
