using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using RocketAspire.Client.Binding;
using RocketAspire.Client.DependencyInjection;
using RocketAspire.Client.Messages;

namespace RocketAspire.Client.Handlers;

/// <summary>A handler of the built application: its options, the messages that it takes, and the way to call it.</summary>
internal sealed class RegisteredHandler
{
    // As many as brokers return for one pull by default.
    private const int DefaultBatchSize = 32;

    private readonly IServiceScopeFactory _scopes;
    private readonly ILogger _logger;

    // Runs inside all middleware: the check of the handler's own inbox, or else the service's inbox.
    private readonly Func<RocketMQHandlerContext, RocketMQHandlerDelegate, CancellationToken, ValueTask<ConsumeResult>>? _inbox;

    public RegisteredHandler(ConsumerRegistration call, IServiceProvider services, ILogger logger)
    {
        (Call, _scopes, _logger) = (call, services.GetRequiredService<IServiceScopeFactory>(), logger);
        if (string.IsNullOrWhiteSpace(Settings.Group))
        {
            var otherwise = Settings.ConnectionString is null ? Settings.ConfigurationHint : "pass it as group, or set it in the settings";
            var remedy = $"in an AppHost, declare it with AddConsumerGroup and give it to this service with WithReference; or {otherwise}";
            throw new InvalidOperationException($"a consumer needs a Group, and {call.Settings.Text} has none: {remedy}");
        }

        Made = ConsumerRegistration.Make(services, Settings) with { ConsumeBatchSize = call.Type.TakesBatches ? DefaultBatchSize : 1 };
        Configured = new(services, [call.Settings.Reader], Made);
        Options = Configured.RunCode(Made, shown => call.Configure?.Invoke(services, shown));
        if (call.Type.TakesBatches) Options = Configured.Apply(Made, Options, static name => name == nameof(Options.ConsumeBatchSize));
        else Configured.Decline(nameof(Options.ConsumeBatchSize), "it needs AddRocketMQBatchConsumer");
        CheckSerializer();
        _inbox = Settings.InboxChecks.SingleOrDefault();
        // All broadcasting members would share the keys, so only one of them would get each message.
        var takesServiceInbox = _inbox is null && !Settings.DeclinesInbox && Options.MessageModel != MessageModel.Broadcasting;
        if (takesServiceInbox) _inbox = services.GetService<IServiceInbox>()?.For(services, Options.Group, Settings);
        var taken = Subscriptions = Options.Subscriptions;
        if (TypeBinding.Of(call.Type.Payload?.Type) is { } bound)
        {
            if (ReferenceEquals(taken, Made.Subscriptions) && Settings.Subscriptions.All(static one => one.IsDeclared)) Declared = taken;
            Subscriptions = taken is [] ? [WithTag(bound.Topic)] : Declared is [] ? taken : [DeclaredFor(bound)];
            // Only tags that this call names itself replace the type's tag.
            taken = [.. Subscriptions.Select(one => Declared is [] && Filters.TagsOf(one) is not [] ? one : WithTag(one))];

            TopicSubscription WithTag(TopicSubscription one) => bound.Tag is { } tag ? TopicSubscription.ExactTags(one.Topic, tag) : one;
        }

        Routes = [.. taken.Select(one => new Route(one, Options.Namespace))];
        if (Routes.Count > 0) return;
        var attribute = call.Type.Payload is { } payload ? $", or add [RocketMQTopic(\"TOPIC\", \"TAG\")] to {payload.Type.Name}" : "";
        throw new InvalidOperationException(
            $"consumer {Options.Group} needs a subscription: pass a topic to {call.Settings.Text}, set its Subscriptions{attribute}");
    }

    public ConsumerRegistration Call { get; }

    public RocketMQConsumerSettings Settings => Call.Settings.Final;

    /// <summary>The options as they follow from the settings.</summary>
    public RocketMQConsumerOptions Made { get; }

    /// <summary>The configured options. The batch size belongs to this handler, and the others to its member.</summary>
    public ConfiguredOptions<RocketMQConsumerOptions> Configured { get; }

    /// <summary>The options after the application changed them.</summary>
    public RocketMQConsumerOptions Options { get; }

    /// <summary>What the member subscribes to for this handler. With a bound type, that can be more than its routes.</summary>
    public IReadOnlyList<TopicSubscription> Subscriptions { get; }

    /// <summary>The whole group's subscriptions, from which the handler's bound type selects; empty: there are none.</summary>
    public IReadOnlyList<TopicSubscription> Declared { get; } = [];

    public IReadOnlyList<Route> Routes { get; }

    /// <summary>The call as error messages name it.</summary>
    public string Text => $"{Call.Settings.Text} for {string.Join(", ", Routes)}";

    public bool IsRepeatOf(RegisteredHandler other) =>
        Call.Type.IsSame(other.Call.Type) && Filters.AreSame(Subscriptions, other.Subscriptions)
        && Settings.DeclinesInbox == other.Settings.DeclinesInbox && Settings.Middleware.Count == other.Settings.Middleware.Count
        && Settings.Middleware.Zip(other.Settings.Middleware).All(static pair => pair.First.Method == pair.Second.Method);

    public async ValueTask<ConsumeResult> HandleAsync(IReadOnlyList<RocketMQReceivedMessage> messages, CancellationToken cancellationToken)
    {
        var scope = _scopes.CreateAsyncScope();
        await using (scope.ConfigureAwait(false))
        {
            var context = new RocketMQHandlerContext(Options.Group, messages, scope.ServiceProvider);
            var handling = Call.Type.Payload is { } payload
                ? ReadAndRunAsync(context, payload, cancellationToken)
                : RunAsync(context, static _ => null, cancellationToken);
            var result = await handling.ConfigureAwait(false);
            if (result.Action == ConsumeAction.Success) UnsavedWork.Refuse(context);
            return result;
        }
    }

    /// <summary>Unreadable messages never reach the middleware, whose result could otherwise finish them.</summary>
    private async ValueTask<ConsumeResult> ReadAndRunAsync(
        RocketMQHandlerContext context, PayloadType type, CancellationToken cancellationToken)
    {
        var serializer = RegisteredSerializer.In(context.Services, Options.Serializer);
        var payloads = new Dictionary<RocketMQReceivedMessage, object?>(context.Messages.Count);
        Dictionary<RocketMQReceivedMessage, string>? unreadable = null;
        foreach (var message in context.Messages)
        {
            try
            {
                payloads[message] = type.Read(message, serializer);
            }
            // A lack of memory says nothing about the body, so the delivery fails and is repeated.
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                Log.PayloadUnreadable(_logger, message.MessageId, message.Topic, type.Type.Name, Options.Group, e);
                (unreadable ??= [])[message] = DeadLetters.Unreadable(type.Type, e);
            }
        }

        if (unreadable is not null) context = context with { Messages = [.. context.Messages.Where(payloads.ContainsKey)] };
        var result = payloads.Count == 0
            ? ConsumeResult.DeadLetterBecause(unreadable!.Values.First())
            : await RunAsync(context, PayloadOf, cancellationToken).ConfigureAwait(false);
        return result with { Unreadable = unreadable };

        // A repeated call gets a new payload, because the handler may have changed the first one.
        object? PayloadOf(RocketMQReceivedMessage message)
        {
            lock (payloads) return payloads.Remove(message, out var payload) ? payload : type.Read(message, serializer);
        }
    }

    private ValueTask<ConsumeResult> RunAsync(
        RocketMQHandlerContext context, Func<RocketMQReceivedMessage, object?> payloadOf, CancellationToken cancellationToken)
    {
        RocketMQHandlerDelegate next = (call, token) =>
            call.Messages.Count == 0 ? new(ConsumeResult.Success) : Call.Type.HandleAsync(call, payloadOf, token);
        if (_inbox is not null)
        {
            var handler = next;
            next = (call, token) => call.Messages.Count == 0 ? new(ConsumeResult.Success) : _inbox(call, handler, token);
        }

        for (var i = Settings.Middleware.Count - 1; i >= 0; i--)
        {
            var (middleware, inner) = (Settings.Middleware[i], next);
            next = (call, token) => middleware(call, inner, token);
        }

        return next(context, cancellationToken);
    }

    private TopicSubscription DeclaredFor(TypeBinding bound) =>
        Declared.FirstOrDefault(one => one.Topic == bound.Topic && (bound.Tag is null || new Route(one, null).HasTag(bound.Tag)))
        ?? throw new InvalidOperationException(
            $"{Call.Settings.Text} handles {bound.Topic}:{bound.Tag ?? "*"}, but the group {Options.Group} is configured with "
            + $"{string.Join(", ", Declared.Select(static one => new Route(one, null)))}: add the topic and tag to the group's "
            + "WithSubscription in the AppHost, or to its Subscriptions in the configuration");

    /// <summary>A serializer that can't read the type would make each message a dead letter.</summary>
    private void CheckSerializer()
    {
        if (Call.Type.Payload is not { } payload) return;
        using var scope = _scopes.CreateScope();
        try
        {
            payload.Check(RegisteredSerializer.In(scope.ServiceProvider, Options.Serializer));
        }
        catch (NotSupportedException e)
        {
            throw new InvalidOperationException(
                $"the serializer doesn't know the payload of {Call.Type.Type.Name}: add [JsonSerializable(typeof({payload.Type.Name}))] to "
                    + "a JsonSerializerContext, and register a JsonPayloadSerializer with this context as IPayloadSerializer",
                e);
        }
    }
}
