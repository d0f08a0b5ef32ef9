using System.Globalization;
using System.Text.RegularExpressions;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Hosting.Messages;
using RocketAspire.Operations;

namespace RocketAspire.Hosting.Survival;

internal enum SenderKind
{
    /// <summary>The application has chosen the message's id, and no broker has heard a heartbeat of its producer.</summary>
    Unknown,

    /// <summary>No heartbeat is known either. The id names a stranger's process, unless it only looks so, as a GUID can.</summary>
    Unconfirmed,
    Service,
    Test,

    /// <summary>A container, or a program outside the AppHost.</summary>
    Stranger,
}

/// <summary>
/// Tells the process behind a client or a message. Apache's clients and ours put their process id into their own id and into those of their
/// messages. An application may choose a message's id, and it may look the same, so only an id of the gRPC form rules a process out.
/// </summary>
internal sealed partial class ClientOrigins(TestedServices services, TestedBrokers brokers)
{
    /// <summary>Such a client sends through a proxy, so no broker hears its heartbeat.</summary>
    private const int GrpcIdLength = 34;

    /// <summary>Also those that have ended. Null: the system has given the id to two services, one after the other.</summary>
    private readonly Dictionary<int, IResource?> _processes = [];
    private readonly Dictionary<string, string> _clientsByAddress = new(StringComparer.Ordinal);

    public static bool IsOfTest(string clientId) => ProcessOfClient(clientId) == Environment.ProcessId;

    public async Task LearnAsync(CancellationToken token)
    {
        foreach (var (id, service) in services.Processes())
        {
            var isReused = _processes.GetValueOrDefault(id, service) != service;
            _processes[id] = isReused ? null : service;
        }

        await brokers.AskAsync(ReadProducersAsync, token).ConfigureAwait(false);
    }

    /// <summary>Null when the id names no process of a service.</summary>
    public IResource? OfClient(string clientId) => ProcessOfClient(clientId) is { } id ? _processes.GetValueOrDefault(id) : null;

    /// <inheritdoc cref="OfClient"/>
    public IResource? OfMessage(StoredMessage message) =>
        ProducerOf(message) is { } client && OfClient(client) is { } connected ? connected : AuthorOf(message);

    /// <summary>The service that has made the message's id. Where services share an outbox, the relay of another one may send it.</summary>
    public IResource? AuthorOf(StoredMessage message)
    {
        var lowBits = ProcessOfMessage(message);
        return _processes.FirstOrDefault(process => unchecked((ushort)process.Key) == lowBits).Value;
    }

    /// <summary>Holds only for a message whose process was running at the last <see cref="LearnAsync"/>, or before.</summary>
    public SenderKind KindOf(StoredMessage message)
    {
        if (OfMessage(message) is not null) return SenderKind.Service;
        var author = ProcessOfMessage(message);
        var producer = ProcessOfClient(ProducerOf(message) ?? "");
        if (author == unchecked((ushort)Environment.ProcessId) || producer == Environment.ProcessId) return SenderKind.Test;
        if (producer is { } id && !_processes.ContainsKey(id)) return SenderKind.Stranger;
        var namesStranger = author is not null && !_processes.Keys.Any(known => unchecked((ushort)known) == author);
        if (!namesStranger) return SenderKind.Unknown;
        return message.Id.Length == GrpcIdLength ? SenderKind.Stranger : SenderKind.Unconfirmed;
    }

    private static ushort? ProcessOfMessage(StoredMessage message) => MessageId().Match(message.Id) is { Success: true } match
        ? ushort.Parse(match.Groups[1].ValueSpan, NumberStyles.HexNumber, CultureInfo.InvariantCulture)
        : null;

    private static int? ProcessOfClient(string clientId) =>
        ClientId().Match(clientId) is { Success: true } match ? int.Parse(match.Groups[1].ValueSpan, CultureInfo.InvariantCulture) : null;

    [GeneratedRegex("@([0-9]{1,9})[#@]")]
    private static partial Regex ClientId();

    /// <summary>Two bytes of the process id follow an IP address, or in a gRPC client a version and a MAC address.</summary>
    [GeneratedRegex("^(?:(?:[0-9A-F]{8}|[0-9A-F]{32})(?<1>[0-9A-F]{4})[0-9A-F]{20}|01[0-9A-F]{12}(?<1>[0-9A-F]{4})[0-9A-F]{16})$")]
    private static partial Regex MessageId();

    private string? ProducerOf(StoredMessage message) => _clientsByAddress.GetValueOrDefault(message.Record.BornHost.ToString());

    private async Task<string?> ReadProducersAsync(ClusterReading reading)
    {
        foreach (var master in TestedBrokers.MastersOf(reading))
        {
            var table = await master.Call.Admin.Brokers.GetProducersAsync(master.Address, master.Call.Token).ConfigureAwait(false);
            foreach (var producer in table.Groups.Values.SelectMany(static producers => producers))
                _clientsByAddress[producer.RemoteIp.TrimStart('/')] = producer.ClientId;
        }

        return null;
    }
}
