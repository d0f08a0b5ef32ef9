using System.Globalization;
using RocketAspire.Broker.Clients;
using RocketAspire.Broker.Pulling;
using RocketAspire.Broker.Sending;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Stats;
using RocketAspire.Protocol;
using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Broker.Reports;

/// <summary>The figures that mqadmin and the dashboard read from a broker, under their names.</summary>
/// <remarks>
/// There are no thread pools here, so their figures describe the running sends. Held pulls cause no load and have their own figure. Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/broker/src/main/java/org/apache/rocketmq/broker/processor/AdminBrokerProcessor.java,
/// and of 5.3.3 for what its tools read besides.
/// </remarks>
internal sealed class BrokerRuntimeInfo(
    StoreRuntimeInfo store, BrokerCounters counters, SendAdmission admission, PullHoldTable holds, GroupWatch watch,
    LiveOptions liveOptions, TimeProvider time)
{
    private readonly long _startedAtMs = time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <param name="takeover">Null unless this broker is an elected leader.</param>
    public byte[] Encode(Takeover? takeover)
    {
        var info = new SortedDictionary<string, string>(StringComparer.Ordinal);
        AddIdentity(info);
        AddRates(info);
        AddQueues(info);
        store.AddTo(info);
        foreach (var (group, problem) in watch.Problems) info[BrokerTroubles.GroupPrefix + group] = problem;
        takeover?.AddTo(info);
        return new KvTable(info).Encode();
    }

    private void AddIdentity(SortedDictionary<string, string> info)
    {
        var release = liveOptions.Current.BehaveLike;
        info["brokerVersionDesc"] = release is null ? RocketMQVersion.CurrentName : "V" + release.FullName.Replace('.', '_');
        info["brokerVersion"] = Text(release?.Sender.Version ?? RocketMQVersion.Current);
        info[BrokerCapabilities.ResetsSingleQueues] = liveOptions.Current.Rules.ReadsFieldsOf5 ? "true" : "false";
        info[BrokerCapabilities.CountsPutTimesSinceStart] = "true";
        info["bootTimestamp"] = Text(_startedAtMs);
        info["startAcceptSendRequestTimeStamp"] = Text(liveOptions.Current.StartAcceptSendRequestTimeStamp);
        var up = time.GetUtcNow() - DateTimeOffset.FromUnixTimeMilliseconds(_startedAtMs);
        info["runtime"] = string.Create(
            CultureInfo.InvariantCulture,
            $"[ {up.Days} days, {up.Hours} hours, {up.Minutes} minutes, {up.Seconds} seconds ]"
        );
    }

    private void AddRates(SortedDictionary<string, string> info)
    {
        info["putTps"] = counters.PutTps();
        info["getFoundTps"] = counters.GetFoundTps();
        info["getMissTps"] = counters.GetMissTps();
        info["getTotalTps"] = counters.GetTotalTps();
        // 4.9 and 5.x spell this key differently.
        info["getTransferedTps"] = info["getTransferredTps"] = counters.GetTransferredTps();
        info["putMessageTimesTotal"] = Text(counters.PutMessages);
        info["putMessageFailedTimes"] = Text(counters.PutFailures);
        info["putMessageSizeTotal"] = Text(counters.PutBytes);
        info["putMessageAverageSize"] = (counters.PutBytes / (double)Math.Max(1, counters.PutMessages)).ToString(
            "0.0###",
            CultureInfo.InvariantCulture
        );

        var (yesterday, today) = counters.CountsAtMidnight;
        info["msgPutTotalYesterdayMorning"] = Text(yesterday.Put);
        info["msgPutTotalTodayMorning"] = Text(today.Put);
        info["msgGetTotalYesterdayMorning"] = Text(yesterday.Got);
        info["msgGetTotalTodayMorning"] = Text(today.Got);
        info["msgPutTotalTodayNow"] = Text(counters.PutMessages);
        info["msgGetTotalTodayNow"] = Text(counters.GetMessages);

        var times = counters.PutTimes;
        info["putMessageEntireTimeMax"] = Text(times.Maximum);
        info["putMessageDistributeTime"] = times.ToString();
        info["putLatency99"] = Text(times.Within(0.99)) + ".00";
        info["putLatency999"] = Text(times.Within(0.999)) + ".00";
        info["getMessageEntireTimeMax"] = Text(counters.LongestGetMs);
    }

    private void AddQueues(SortedDictionary<string, string> info)
    {
        var options = liveOptions.Current;
        info["sendThreadPoolQueueSize"] = Text(admission.Requests);
        info["sendThreadPoolQueueCapacity"] = Text(admission.Capacity);
        info["heldPulls"] = Text(holds.Count);
        info["pullThreadPoolQueueCapacity"] = Text(options.PullQueueCapacity);
        foreach (
            var key in (ReadOnlySpan<string>)
                [
                    "pullThreadPoolQueueSize",
                    "queryThreadPoolQueueSize",
                    "EndTransactionQueueSize",
                    "dispatchMaxBuffer",
                    "pageCacheLockTimeMills",
                    "sendThreadPoolQueueHeadWaitTimeMills",
                    "pullThreadPoolQueueHeadWaitTimeMills",
                    "queryThreadPoolQueueHeadWaitTimeMills",
                    "litePullThreadPoolQueueSize",
                    "litePullThreadPoolQueueHeadWaitTimeMills",
                    "ackThreadPoolQueueSize",
                    "ackThreadPoolQueueHeadWaitTimeMills",
                ]
        )
        {
            info[key] = "0";
        }

        info["litePullThreadPoolQueueCapacity"] = Text(options.PullQueueCapacity);
        info["ackThreadPoolQueueCapacity"] = Text(options.SendQueueCapacity);
        // No such buffers are used: Apache says so by this number.
        info["remainTransientStoreBufferNumbs"] = Text(int.MaxValue);
        // Nothing queues here; the capacities are Apache's defaults.
        info["queryThreadPoolQueueCapacity"] = "20000";
        info["EndTransactionThreadPoolQueueCapacity"] = "100000";
    }

    internal static string Text(long value) => value.ToString(CultureInfo.InvariantCulture);
}
