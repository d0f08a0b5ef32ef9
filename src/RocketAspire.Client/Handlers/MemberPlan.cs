using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RocketAspire.Client.Binding;
using RocketAspire.Client.DependencyInjection;

namespace RocketAspire.Client.Handlers;

/// <summary>
/// Turns an application's handlers into members of their groups. All handlers of one group form one member, because members with different
/// subscriptions drop each other's messages. A repeated registration adds an equal member.
/// </summary>
/// <remarks>
/// Brokers divide queues without regard to filters, and all types and versions of a service share the retry topic. So <c>HostedMember</c>
/// routes by topic and tag even for a single handler. A repeated registration has the settings of its own call.
/// </remarks>
internal sealed class MemberPlan(IServiceProvider services, ILogger<RocketMQConsumer> logger)
{
    private readonly Lock _gate = new();
    private readonly List<ConsumerRegistration> _calls = [];
    private readonly HashSet<string?> _offsetFiles = [];
    private Dictionary<ConsumerRegistration, HostedMember>? _members;

    /// <summary>
    /// Called when the host creates a registration's service. It creates all of them before it starts the first. The result returns the
    /// member that this service runs, or null. The last call of a member runs it, so that all services before that call have started.
    /// </summary>
    public Func<HostedMember?> Add(ConsumerRegistration call)
    {
        lock (_gate) _calls.Add(call);
        return () =>
        {
            lock (_gate) return (_members ??= Plan()).GetValueOrDefault(call);
        };
    }

    /// <summary>Puts each item with the first earlier one that matches.</summary>
    private static List<List<T>> Partition<T>(IEnumerable<T> items, Func<T, T, bool> match)
    {
        List<List<T>> parts = [];
        foreach (var item in items)
        {
            if (parts.Find(part => part.Exists(earlier => match(earlier, item))) is { } found) found.Add(item);
            else parts.Add([item]);
        }

        return parts;
    }

    /// <summary>Broadcasting members each get all messages, so they need to merge only when they would write the same file.</summary>
    private static bool ShareMember(RocketMQConsumerOptions first, RocketMQConsumerOptions second) =>
        ClusterIdentity.AreSameGroup(first, second) && first.MessageModel == second.MessageModel
        && (first.MessageModel == MessageModel.Clustering || (first.OffsetFile is not null && first.OffsetFile == second.OffsetFile));

    private static void CheckRoutes(CallMerge merge, RegisteredHandler first, RegisteredHandler second)
    {
        var sql = first.Subscriptions.FirstOrDefault(one =>
            second.Subscriptions.Any(other => one.Topic == other.Topic && one != other && (one.IsSql() || other.IsSql())));
        if (sql is not null)
            throw merge.Conflict(first.Text, second.Text, $"an SQL filter can't be joined with another filter of {sql.Topic}", "use tags");
        if (!first.Routes.Any(one => second.Routes.Any(one.Overlaps))) return;
        if (first.Call.Type.IsSame(second.Call.Type))
        {
            var agreeOnInbox = first.Settings.DeclinesInbox == second.Settings.DeclinesInbox;
            if (IsPlain(first) && IsPlain(second) && agreeOnInbox) return;
            throw merge.Conflict(
                first.Text, second.Text, "some messages would miss the middleware or interceptors of one call", "keep only one call");
        }

        throw first.Routes.Concat(second.Routes).FirstOrDefault(static route => route.HasMessagesOfOtherTopics) is { } mixed
            ? merge.Conflict(first.Text, second.Text, $"retries from {mixed.Topic} can't be told from those of other topics")
            : merge.Conflict(
                first.Text, second.Text, "they select the same messages, and a group passes each message to only one handler",
                "give them different tags, as an argument or by [RocketMQTopic] on their message types");

        static bool IsPlain(RegisteredHandler handler) => handler is { Settings.Middleware: [], Options.Interceptors: [] };
    }

    private Dictionary<ConsumerRegistration, HostedMember> Plan()
    {
        var handlers = _calls.ConvertAll(call => new RegisteredHandler(call, services, logger));
        _offsetFiles.UnionWith(handlers.Select(static one => one.Options.OffsetFile));
        Dictionary<ConsumerRegistration, HostedMember> members = [];
        foreach (var group in Partition(handlers, static (first, second) => ShareMember(first.Options, second.Options)))
        {
            var repeats = Partition(group, static (first, second) => first.IsRepeatOf(second));
            var count = repeats.Max(static same => same.Count);
            for (var i = 0; i < count; i++)
                members[group[^(count - i)].Call] = MemberOf(repeats.ConvertAll(same => same[Math.Min(i, same.Count - 1)]));
            ReportUnhandled(group);
        }

        return members;
    }

    private HostedMember MemberOf(List<RegisteredHandler> handlers)
    {
        var (settings, made, options) = (handlers[0].Settings, handlers[0].Made, handlers[0].Options);
        if (handlers.Count > 1)
        {
            var merge = new CallMerge($"the consumer group {options.Group}", "give each handler a group of its own");
            for (var i = 1; i < handlers.Count; i++)
            {
                foreach (var earlier in handlers.Take(i)) CheckRoutes(merge, earlier, handlers[i]);
            }

            var byCode = handlers.ConvertAll(static one => one.Call.Settings.ByCode() with { Call = one.Text });
            settings = merge.Settings(new RocketMQConsumerSettings(), byCode);
            foreach (var handler in handlers) handler.Call.Settings.Merged = settings;
            made = ConsumerRegistration.Make(services, settings);
            // Each handler keeps its batch size and serializer.
            var changes = handlers.Select(static one => new CallChange<RocketMQConsumerOptions>(
                one.Text, one.Call.Configure, one.Made,
                one.Options with { ConsumeBatchSize = one.Made.ConsumeBatchSize, Serializer = one.Made.Serializer }));
            options = merge.Options(made, changes, byCode);
        }

        var configured = new ConfiguredOptions<RocketMQConsumerOptions>(handlers.ConvertAll(static one => one.Configured));
        options = configured.Apply(made, options, static name => name != nameof(options.ConsumeBatchSize), WhyTaken) with
        {
            Subscriptions = Filters.Union(handlers.SelectMany(static one => one.Subscriptions)),
            ConsumeBatchSize = handlers.Max(static one => one.Options.ConsumeBatchSize),
        };
        _offsetFiles.Add(options.OffsetFile);
        services.GetRequiredService<MemberConflicts>().Add(handlers[0].Text, options);
        return new HostedMember(
            services.GetRequiredService<SharedClients>().Share(settings, configured.Overlay(made), options), handlers, logger,
            services.GetService<IHostApplicationLifetime>()?.ApplicationStopping ?? default);
    }

    /// <summary>Two members would overwrite each other's progress in one file.</summary>
    private string? WhyTaken(string option, object value) =>
        option == nameof(RocketMQConsumerOptions.OffsetFile) && _offsetFiles.Contains((string)value)
            ? "only the first consumer uses this file, so give each of the others its own"
            : null;

    private void ReportUnhandled(List<RegisteredHandler> handlers)
    {
        var (group, routes) = (handlers[0].Options.Group, handlers.SelectMany(static one => one.Routes).ToLookup(static one => one.Topic));
        foreach (var declared in handlers.SelectMany(static one => one.Declared).Distinct())
        {
            var tags = Filters.TagsOf(declared).Where(tag => !routes[declared.Topic].Any(route => route.HasTag(tag))).ToList();
            if (!routes.Contains(declared.Topic))
                Log.DeclaredWithoutHandler(logger, group, $"the topic {declared.Topic}", "It doesn't read this topic");
            else if (tags.Count > 0)
                Log.DeclaredWithoutHandler(logger, group, $"{declared.Topic}:{string.Join(" || ", tags)}", "It retries such messages");
        }
    }
}
