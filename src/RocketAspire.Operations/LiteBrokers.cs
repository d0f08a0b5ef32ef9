using RocketAspire.Client;
using RocketAspire.Client.Common;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Operations;

/// <summary>
/// Decides whether brokers deliver the messages of Lite topics. Apache's brokers acknowledge them in any case, but fill the Lite topics
/// only with two settings, and not from a DLedger log (apache/rocketmq issue 10307). The embedded engine without <c>behaveLike</c> always
/// delivers them.
/// </summary>
internal static class LiteBrokers
{
    private const string Lmq = TableSettings.EnableLmq;
    private const string MultiDispatch = "enableMultiDispatch";

    /// <summary>Each of these must be true.</summary>
    public static IReadOnlyList<string> Settings { get; } = [Lmq, MultiDispatch];

    public static bool IsLite(TopicConfig topic) => TopicSummary.KindOf(topic) == TopicKind.Lite;

    /// <summary>The needed settings that are not on.</summary>
    public static IEnumerable<string> Lacking(Func<string, string?> settingOf) => Settings.Where(key => !IsOn(settingOf(key)));

    /// <summary>Judges a broker of RocketMQ 5.5 or later by its settings in force.</summary>
    /// <returns>Null when it delivers.</returns>
    public static OperationException? WhyNot(string broker, Func<string, string?> settingOf) =>
        IsOn(settingOf(BrokerConf.EnableDLegerCommitLog.Name)) ? new(Refusals.LiteWithDLedger, broker)
        : !IsOn(settingOf(Lmq)) ? new(Refusals.LiteNeedsLmq, broker)
        // This broker has its offsets in the second file already, and a copy would replace them with older ones.
        : !IsOn(settingOf(MultiDispatch)) ? new(Refusals.LiteNeedsMultiDispatch, broker)
        : null;

    /// <summary>Asks the master, and the other nodes of its group that answer. The caller refuses releases without Lite topics.</summary>
    /// <returns>Null when they deliver.</returns>
    public static async Task<OperationException?> WhyNotAsync(OperationContext call, BrokerEndpoint master)
    {
        if (await AskAsync(call, master.BrokerName, master.Address).ConfigureAwait(false) is { } ofMaster) return ofMaster;
        var nodes = await call.Admin.Brokers.ListAsync(call.Token).ConfigureAwait(false);
        foreach (var copy in nodes.Where(node => node.BrokerName == master.BrokerName && !node.IsMaster))
        {
            var name = $"{copy.BrokerName} ({copy.Address})";
            try
            {
                if (await AskAsync(call, name, copy.Address).ConfigureAwait(false) is { } ofCopy) return ofCopy;
            }
            catch (Exception e) when (Failures.IsTransport(e))
            {
                call.NoteThat(Notes.SilentAboutLite, name, Lmq, MultiDispatch);
            }
        }

        return null;
    }

    /// <exception cref="OperationException">One of them would not deliver its messages.</exception>
    public static async Task DemandAsync(OperationContext call, IEnumerable<TopicWrite> writes)
    {
        foreach (var master in writes.Where(static write => IsLite(write.After)).Select(static write => write.Master).Distinct())
            if (await WhyNotAsync(call, master).ConfigureAwait(false) is { } refusal) throw refusal;
    }

    private static async Task<OperationException?> AskAsync(OperationContext call, string name, string address)
    {
        try
        {
            var setup = await BrokerSetup.ReadAsync(call.Connection, address, call.Token).ConfigureAwait(false);
            return setup.Release?.HasLiteTopics == true ? WhyNot(name, setup.Settings.GetValueOrDefault) : null;
        }
        catch (RocketMQResponseException e) when (RefusedCodes.AreAboutAccount(e.Code, e.Remark))
        {
            call.NoteThat(Notes.HiddenAboutLite, name, Lmq, MultiDispatch);
            return null;
        }
    }

    private static bool IsOn(string? value) => TableSettings.IsOn(value ?? "");
}
