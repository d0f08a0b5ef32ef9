using System.Globalization;
using RocketAspire.Client;
using RocketAspire.Protocol.Config;
using RocketAspire.Remoting;

namespace RocketAspire.Operations.Replicas;

/// <summary>
/// Makes a master of Apache's controllers refuse sends, by demanding more replicas than any group has. The raised value contains the
/// original one, so any later command can restore it. No request here can be cancelled, because its effect would then be unknown.
/// </summary>
/// <param name="Address">Where this machine reaches the broker.</param>
/// <param name="Original">The broker's own <c>minInSyncReplicas</c>.</param>
internal sealed record SendFence(string Address, int Original)
{
    public static readonly string Key = BrokerConf.MinInSyncReplicas.Name;

    private const int Added = 1000;
    private const int RestoreAttempts = 3;

    /// <summary>A master that misses the controller's notice asks for its role every 5 s.</summary>
    private static readonly TimeSpan ForDemotion = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    public string RestoreCommand => $"rocketmq broker set {Address} {Key}={Original}";

    /// <param name="value">The broker's present value of <see cref="Key"/>.</param>
    /// <returns>The fence that an earlier command has left; null when there is none.</returns>
    public static SendFence? Find(string address, string? value) =>
        int.TryParse(value, CultureInfo.InvariantCulture, out var number) && number >= Added ? new(address, number - Added) : null;

    public static bool IsMaster(IReadOnlyDictionary<string, string> settings) =>
        BrokerConf.BrokerRole.Parse(settings.GetValueOrDefault(BrokerConf.BrokerRole.Name)) != BrokerRole.Slave;

    public static bool IsSilence(Exception failure) =>
        failure is RemotingConnectException or RemotingSendException or RemotingTimeoutException;

    public Task RaiseAsync(OperationContext call) => WriteAsync(call, Original + Added);

    /// <returns>Null when the broker has its own value again; otherwise a warning with the next step.</returns>
    public async Task<string?> WhyNotRestoredAsync(OperationContext call)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                await WriteAsync(call, Original).ConfigureAwait(false);
                return null;
            }
            catch (Exception e) when (IsSilence(e) || e is RocketMQException)
            {
                if (attempt == RestoreAttempts) return $"{Address} may refuse sends as a master ({e.Message}); run {RestoreCommand}";
            }

            await Task.Delay(Pause, call.Connection.Options.Time).ConfigureAwait(false);
        }
    }

    /// <returns>Null when the broker has become a slave; otherwise a warning with the next step.</returns>
    public async Task<string?> WhyNotDemotedAsync(OperationContext call)
    {
        var time = call.Connection.Options.Time;
        var start = time.GetTimestamp();
        while (time.GetElapsedTime(start) < ForDemotion)
        {
            if (await IsSlaveAsync(call).ConfigureAwait(false)) return null;
            await Task.Delay(Pause, time).ConfigureAwait(false);
        }

        return $"{Address} hasn't confirmed that it is a slave, and still refuses the sends that it would lose; once it is one, run "
            + RestoreCommand;
    }

    private async Task<bool> IsSlaveAsync(OperationContext call)
    {
        try
        {
            return !IsMaster(await call.Admin.Brokers.GetConfigAsync(Address).ConfigureAwait(false));
        }
        catch (Exception e) when (IsSilence(e) || e is RocketMQException)
        {
            return false;
        }
    }

    private async Task WriteAsync(OperationContext call, int value)
    {
        var text = value.ToString(CultureInfo.InvariantCulture);
        await call.Admin.Brokers.UpdateConfigAsync(Address, new Dictionary<string, string> { [Key] = text }).ConfigureAwait(false);
        var shown = await call.Admin.Brokers.GetConfigAsync(Address).ConfigureAwait(false);
        if (ReadBack.FirstDifference(Address, (Key, text, shown.GetValueOrDefault(Key))) is { } problem) throw problem;
    }
}
