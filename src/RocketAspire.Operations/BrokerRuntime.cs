using System.Globalization;
using RocketAspire.Client;
using RocketAspire.Client.Common;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Operations;

/// <summary>Reads a broker's runtime information. A figure is null when the broker doesn't report it.</summary>
internal static class BrokerRuntime
{
    /// <summary>Apache's brokers from 5.0 on scan their whole timer wheel for the answer, which takes seconds on a busy machine.</summary>
    private static readonly TimeSpan LeastTimeout = TimeSpan.FromSeconds(15);

    /// <summary>
    /// Waits longer than other requests do. A failure doesn't show that the broker is down; <see cref="BrokerSetup"/> shows that sooner.
    /// </summary>
    public static async Task<IReadOnlyDictionary<string, string>> ReadAsync(
        RocketMQConnection connection, string address, CancellationToken cancellationToken)
    {
        var timeout = connection.Options.RequestTimeout > LeastTimeout ? connection.Options.RequestTimeout : LeastTimeout;
        var request = RemotingCommand.CreateRequest(RequestCode.GetBrokerRuntimeInfo);
        var answer = await connection.AskAsync(address, request, cancellationToken, timeout).ConfigureAwait(false);
        return ResponseBody.Read(address, request.Code, answer.Demand(address, request.Code), KvTable.Decode).Table;
    }

    extension(IReadOnlyDictionary<string, string> runtime)
    {
        /// <summary>Messages per second over the last ten seconds.</summary>
        public double? PutRate => First(runtime, "putTps");

        /// <summary>Messages per second over the last ten seconds. 4.9 spells the key with one r less.</summary>
        public double? GetRate => First(runtime, "getTransferredTps") ?? First(runtime, "getTransferedTps");

        /// <summary>The used part of the commit log's disk, 0 to 1.</summary>
        public double? DiskUsed => First(runtime, "commitLogDiskRatio") is >= 0 and var used ? used : null;

        public DateTimeOffset? StartedAt => Whole(runtime, "bootTimestamp") is { } ms ? DateTimeOffset.FromUnixTimeMilliseconds(ms) : null;

        /// <summary>Where the commit log ends, in bytes.</summary>
        public long? LogEnd => Whole(runtime, "commitLogMaxOffset");

        /// <summary>Where the commit log's oldest file begins, in bytes. Apache reports -1 for a log without a file.</summary>
        public long? LogStart => Whole(runtime, "commitLogMinOffset") is { } start ? Math.Max(0, start) : null;

        /// <summary>Up to which byte of the commit log the queues list its messages.</summary>
        public long? DispatchedEnd => runtime.LogEnd - (Whole(runtime, "dispatchBehindBytes") ?? 0);

        /// <summary>Whether the broker has stored messages that its queues don't show yet.</summary>
        public bool IsDispatching => Whole(runtime, "dispatchBehindBytes") > 0;

        /// <summary>The timers that the broker hasn't taken from their queue yet.</summary>
        public long? UnreadTimers => Whole(runtime, "timerOffsetBehind");

        /// <summary>The timers that wait, including those that the broker hasn't taken from their queue yet.</summary>
        public long? WaitingTimers
        {
            get
            {
                if (Whole(runtime, "timerCongestNum") is not { } taken) return null;
                if (runtime.UnreadTimers is not { } notTaken) return null;
                // Apache's broker subtracts each recall, also one that has no message.
                return Math.Abs(taken) + Math.Max(0, notTaken);
            }
        }

        /// <summary>The offset of a level's next delivery. Apache's broker reports it only after the level's first one.</summary>
        public long? NextOfDelayLevel(int level) =>
            WaitingQueues.Number(runtime.GetValueOrDefault($"scheduleMessageOffset_{level}")?.Split(',')[0]);

        public string? StoreProblem => runtime.GetValueOrDefault(BrokerTroubles.Store);

        /// <summary>The release that the broker names, such as <c>V5_3_3</c>.</summary>
        public ApacheRelease? Release => ApacheRelease.Find(runtime.GetValueOrDefault("brokerVersionDesc", "").Replace('_', '.'));

        /// <summary>A broker that declares <see cref="BrokerCapabilities"/> lacks the defects of the release that it names.</summary>
        public bool DeclaresCapabilities => runtime.ContainsKey(BrokerCapabilities.ResetsSingleQueues);

        public bool ResetsSingleQueues => runtime.GetValueOrDefault(BrokerCapabilities.ResetsSingleQueues) == "true";

        public bool CountsPutTimesSinceStart => runtime.GetValueOrDefault(BrokerCapabilities.CountsPutTimesSinceStart) == "true";
    }

    private static long? Whole(IReadOnlyDictionary<string, string> runtime, string key) =>
        long.TryParse(runtime.GetValueOrDefault(key), CultureInfo.InvariantCulture, out var value) ? value : null;

    /// <summary>Brokers report rates over several periods, the shortest first.</summary>
    private static double? First(IReadOnlyDictionary<string, string> runtime, string key) =>
        double.TryParse(runtime.GetValueOrDefault(key)?.Trim().Split(' ')[0], CultureInfo.InvariantCulture, out var value) ? value : null;
}
