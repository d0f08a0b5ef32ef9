using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Client;
using RocketAspire.Client.Messages;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Outbox;

/// <summary>The outbox of one context for one cluster: what its publishers, its relay and its health check share.</summary>
internal sealed class OutboxTarget
{
    private readonly IServiceProvider _services;
    private readonly UniqueKeyGenerator _ids;

    public OutboxTarget(IServiceProvider services, ContextSource contexts, string connection, string? key, RocketMQOutboxSettings settings)
    {
        (_services, Contexts, Connection, Key, Settings) = (services, contexts, connection, key, settings);
        Time = services.GetService<TimeProvider>() ?? TimeProvider.System;
        Store = new OutboxStore(contexts, connection, Time);
        _ids = new UniqueKeyGenerator(Time);
    }

    public ContextSource Contexts { get; }

    public string Connection { get; }

    /// <summary>The key of the producer; null: the application's default one.</summary>
    public string? Key { get; }

    public RocketMQOutboxSettings Settings { get; }

    public TimeProvider Time { get; }

    public OutboxStore Store { get; }

    public RelaySignal Signal { get; } = new();

    /// <summary>Created at its first use, because EF's tools create contexts without a connection string for RocketMQ.</summary>
    public IRocketMQProducer Producer => field ??= _services.GetRequiredKeyedService<IRocketMQProducer>(Key);

    /// <exception cref="ArgumentException">Brokers don't accept such a message.</exception>
    public OutboxRow RowOf(RocketMQMessage message)
    {
        MessageRules.CheckForProducer(message, (Producer as RocketMQProducer)?.MaxMessageBytes ?? int.MaxValue);
        return OutboxCodec.Write(message, message.MessageId ?? _ids.Next(), Connection, Time.GetUtcNow());
    }

    public override string ToString() => $"the outbox of {Contexts.Name} for {Connection}";
}
