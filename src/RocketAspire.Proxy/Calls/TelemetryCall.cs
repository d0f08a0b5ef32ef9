using Grpc.Core;
using RocketAspire.Protocol.Config;
using RocketAspire.Proxy.Access;
using RocketAspire.Proxy.Clients;
using RocketAspire.Proxy.Cluster;
using RocketAspire.Proxy.Transactions;
using RocketAspire.Proxy.V2;
using Status = RocketAspire.Proxy.V2.Status;

namespace RocketAspire.Proxy.Calls;

/// <summary>
/// Telemetry: a client sends its settings and receives the effective ones. The proxy checks the client's transactions on the same stream.
/// </summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/grpc/v2/client/ClientActivity.java
/// </remarks>
internal sealed class TelemetryCall(
    ClusterKnowledge cluster,
    ClientTable clients,
    ProducerHeartbeats heartbeats,
    NewGroups newGroups,
    AccessGate gate,
    ClientQuestions questions,
    ProxyOptions options
)
{
    /// <returns>The status with which the stream has ended.</returns>
    public async Task<Status> RunAsync(
        CallContext call,
        IAsyncStreamReader<TelemetryCommand> requests,
        IServerStreamWriter<TelemetryCommand> responses
    )
    {
        using var stream = new TelemetryStream(responses, call.Ended);
        ClientSession? session = null;
        try
        {
            await foreach (var command in requests.ReadAllAsync(call.Ended).ConfigureAwait(false))
            {
                if (session is not null) clients.Touch(session);
                if (await AdmitAsync(call, command).ConfigureAwait(false) is { } refused)
                {
                    // Apache's proxy ends the stream with the command alone, which the Java client doesn't read: it would wait for settings
                    // until that times out.
                    await stream.WriteAsync(new() { Status = refused }).ConfigureAwait(false);
                    throw new RpcException(
                        new(refused.Code == Code.Unauthorized ? StatusCode.PermissionDenied : StatusCode.Unavailable, refused.Message)
                    );
                }

                if (string.IsNullOrWhiteSpace(call.ClientId))
                {
                    var status = Statuses.Of(Code.ClientIdRequired, "client id cannot be empty");
                    await stream.WriteAsync(new() { Status = status }).ConfigureAwait(false);
                    return status;
                }

                if (command.CommandCase == TelemetryCommand.CommandOneofCase.Settings)
                {
                    session = await TakeAsync(call, command.Settings, stream).ConfigureAwait(false);
                }
                else if (session is not null)
                {
                    questions.Answer(session, command);
                }
            }
        }
        catch (Exception e) when (e is OperationCanceledException or IOException)
        {
            // The client disconnected without ending the stream.
        }
        finally
        {
            session?.Detach(stream);
        }

        return Statuses.Ok;
    }

    /// <summary>
    /// A producer adds each topic that it tries to its settings, and never removes one. Apache's proxy then refuses all its streams, so it
    /// reconnects every second and gets no transaction checks. This proxy refuses only a producer that it doesn't know yet, whose start
    /// must fail with the reason. For a known one it leaves the forbidden topics out.
    /// </summary>
    /// <returns>Null when the command is admitted.</returns>
    private async Task<Status?> AdmitAsync(CallContext call, TelemetryCommand command)
    {
        var refused = await gate.RefuseAsync(call, command).ConfigureAwait(false);
        if (refused?.Code != Code.Unauthorized || options.BehaveLike is not null) return refused;
        if (string.IsNullOrWhiteSpace(call.ClientId)) return refused;
        if (command.Settings is not { Publishing: not null } settings || Refuse(settings) is not null) return refused;
        if (!await gate.RemoveForbiddenTopicsAsync(call, settings.Publishing).ConfigureAwait(false)) return refused;
        if (clients.IsThere(call.ClientId)) return null;
        clients.GetOrAdd(call.ClientId).Settings = settings;
        return refused;
    }

    private async Task<ClientSession> TakeAsync(CallContext call, Settings settings, TelemetryStream stream)
    {
        if (Refuse(settings) is { } wrong) throw Failed(StatusCode.InvalidArgument, wrong.Message);
        if (settings.PubSubCase == Settings.PubSubOneofCase.None)
            throw new RpcException(new(StatusCode.InvalidArgument, "there is no publishing or subscription data in settings"));
        // The proxy of 5.5.0 knows only the push consumer of Lite topics.
        var isUnknown = settings.ClientType == ClientType.LiteSimpleConsumer && options.BehaveLike == ImitatedRelease.V5_5;
        var isLite = LiteSession.IsLite(settings.ClientType) && !isUnknown;
        var isConsumer = isLite || settings.ClientType is ClientType.PushConsumer or ClientType.SimpleConsumer;
        if (settings.PubSubCase == Settings.PubSubOneofCase.Subscription && !isConsumer)
            throw Failed(StatusCode.Internal, $"Client type is not consumer, type: {Statuses.NameOf(settings.ClientType)}");
        var session = clients.GetOrAdd(call.ClientId);
        session.Settings = SettingsMerger.WithDefaults(settings, options);
        session.RemoteAddress = call.RemoteAddress;
        session.Language = call.Language;
        session.ClientVersion = call.ClientVersion ?? "";
        session.Attach(stream);
        clients.Changed();
        await RegisterTransactionsAsync(session, call.Ended).ConfigureAwait(false);
        if (settings.PubSubCase == Settings.PubSubOneofCase.Subscription)
            await newGroups.EnsureAsync(settings.Subscription, isLite, call.Ended).ConfigureAwait(false);
        var group =
            settings.PubSubCase == Settings.PubSubOneofCase.Subscription
                ? await cluster.GroupAsync(settings.Subscription.Group.Name, call.Ended).ConfigureAwait(false)
                : null;
        var merged = SettingsMerger.Merge(session.Settings, group, options);
        session.SettingsSent(merged);
        await stream.WriteAsync(new() { Status = Statuses.Ok, Settings = merged }).ConfigureAwait(false);
        return session;
    }

    private static RpcException Failed(StatusCode code, string reason) =>
        new(new(code, "process client telemetryCommand failed. " + reason));

    private static Status? Refuse(Settings settings)
    {
        if (settings.CalculateSize() > FixedLimits.MaxSettingsBytes)
            return Statuses.Of(Code.RequestHeaderFieldsTooLarge, $"settings are larger than {FixedLimits.MaxSettingsBytes} bytes");
        switch (settings.PubSubCase)
        {
            case Settings.PubSubOneofCase.Publishing:
                return settings.Publishing.Topics.Select(Checks.Topic).FirstOrDefault(static wrong => wrong is not null);
            case Settings.PubSubOneofCase.Subscription:
                if (Checks.Group(settings.Subscription.Group) is { } wrongGroup) return wrongGroup;
                return settings.Subscription.Subscriptions.All(static entry =>
                    ConsumerHeartbeats.SubscriptionOf(entry.Topic, entry.Expression) is not null)
                    ? null
                    : Statuses.Of(Code.IllegalFilterExpression, "expression format is not correct");
            default:
                return null;
        }
    }

    private async Task RegisterTransactionsAsync(ClientSession session, CancellationToken cancellationToken)
    {
        if (session.Settings.PubSubCase != Settings.PubSubOneofCase.Publishing) return;
        var isNew = false;
        foreach (var topic in session.Settings.Publishing.Topics)
        {
            try
            {
                if ((await cluster.KindsAsync(topic.Name, cancellationToken).ConfigureAwait(false)).HasTransactions)
                    isNew |= session.AddTransactionTopic(topic.Name);
            }
            catch (Exception e) when (ClusterFailure.Matches(e))
            {
                // The client's first transaction sends the heartbeat again.
            }
        }

        if (isNew) await heartbeats.TellAsync(cancellationToken).ConfigureAwait(false);
    }
}
