using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;

namespace RocketAspire.Client.Payloads;

/// <summary>
/// Tells an application's log about lost values, once for each type. A serializer has no logger, so it marks the body, and the client that
/// sends or reads this body reports the mark. That also covers replies, which are only a body, and messages made without a producer.
/// </summary>
internal sealed class PayloadWarnings
{
    private static readonly ConditionalWeakTable<ILoggerFactory, PayloadWarnings> OfApplications = [];
    private static readonly ConditionalWeakTable<byte[], List<PayloadLoss>> Marks = [];

    // Applications that lose no value never search the marks.
    private static volatile bool _hasMarks;

    private readonly ConcurrentDictionary<(Type Payload, Type Kind), bool> _reported = [];
    private readonly ILogger _logger;

    private PayloadWarnings(ILoggerFactory logs) => _logger = SafeLoggerFactory.Of(logs).CreateLogger<JsonPayloadSerializer>();

    /// <summary>All clients with the same logger factory share one instance.</summary>
    public static PayloadWarnings Of(ILoggerFactory logs) =>
        OfApplications.GetValue(SafeLoggerFactory.Unwrap(logs), static own => new(own));

    /// <param name="body">The JSON that was written or read.</param>
    /// <param name="losses">Null: nothing is lost.</param>
    public static void Mark(ReadOnlyMemory<byte> body, List<PayloadLoss>? losses)
    {
        if (losses is null || ArrayOf(body) is not { } array) return;
        _hasMarks = true;
        Marks.AddOrUpdate(array, losses);
    }

    public void Report(ReadOnlyMemory<byte> body)
    {
        if (!_hasMarks || LossesOf(body) is not { } losses) return;
        foreach (var lost in losses)
        {
            var key = (lost.Type, lost.GetType());
            if (_reported.ContainsKey(key)) continue;
            var isFirst = _reported.TryAdd(key, true);
            if (isFirst) lost.Warn(_logger);
        }
    }

    private static List<PayloadLoss>? LossesOf(ReadOnlyMemory<byte> body) =>
        ArrayOf(body) is { } array && Marks.TryGetValue(array, out var losses) ? losses : null;

    private static byte[]? ArrayOf(ReadOnlyMemory<byte> body) => MemoryMarshal.TryGetArray(body, out var segment) ? segment.Array : null;
}
