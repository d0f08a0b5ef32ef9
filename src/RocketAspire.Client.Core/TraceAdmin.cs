using RocketAspire.Client.Admin;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Client;

/// <summary>Reads message traces from their topic.</summary>
public sealed class TraceAdmin
{
    private readonly MessageAdmin _messages;

    internal TraceAdmin(MessageAdmin messages) => _messages = messages;

    /// <summary>
    /// Returns the traces of the message with the given id, or of the messages with the given key. It reads up to 64 trace messages per
    /// broker, and logs a warning when older events can be missing. The list is empty if none are recorded. Clients record traces only with
    /// <c>EnableMessageTrace</c>.
    /// </summary>
    /// <param name="idOrKey">The id that the producer created, or one of the message's keys.</param>
    /// <param name="from">The earliest store time of the trace. By default, there is no limit.</param>
    /// <param name="to">The latest store time of the trace. By default, there is no limit.</param>
    /// <param name="traceTopic">The topic that holds the traces. The default is <c>RMQ_SYS_TRACE_TOPIC</c>.</param>
    /// <inheritdoc cref="TopicAdmin.ListAsync" path="/exception"/>
    public Task<IReadOnlyList<MessageTrace>> FindAsync(
        string idOrKey,
        DateTimeOffset? from = null,
        DateTimeOffset? to = null,
        string traceTopic = TopicNames.TraceTopic,
        CancellationToken cancellationToken = default
    ) => _messages.WarnIfCutAsync(traceTopic, SearchAsync(idOrKey, from, to, traceTopic, cancellationToken));

    internal async Task<Limited<MessageTrace>> SearchAsync(
        string idOrKey, DateTimeOffset? from, DateTimeOffset? to, string traceTopic, CancellationToken cancellationToken)
    {
        var found = await _messages.SearchKeyAsync(traceTopic, idOrKey, from, to, cancellationToken: cancellationToken)
            .ConfigureAwait(false);
        return found.Map(records => MessageTrace.Build(
            records.SelectMany(TraceDecoder.Decode).Where(line => line.MessageId == idOrKey || BearsKey(line, idOrKey))));
    }

    private static bool BearsKey(TraceEvent line, string key) =>
        line.Keys?.Split(MessageProperties.KeySeparator).Contains(key, StringComparer.Ordinal) is true;
}
