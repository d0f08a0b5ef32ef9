using System.Globalization;
using RocketAspire.Client.Common;
using RocketAspire.Platform;

namespace RocketAspire.Operations.Replicas;

/// <summary>
/// A setting that a handover changes at one broker. The temporary value contains the original one, so any later command can restore it.
/// No request here can be cancelled, because its effect would then be unknown.
/// </summary>
/// <param name="address">Where this machine reaches the broker.</param>
internal abstract class TemporarySetting(string address, string key, long original, long temporary)
{
    private const int RestoreAttempts = 3;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    public string Address => address;

    /// <summary>What the broker does until the setting is restored, without a subject.</summary>
    public abstract string Effect { get; }

    public string Original => $"{key}={original}";

    public string RestoreCommand => $"rocketmq broker set {address} {Shell.Word(Original)}";

    public Task ApplyAsync(OperationContext call) => WriteAsync(call, temporary);

    /// <returns>Null when the broker has its own value again; otherwise a warning with the next step.</returns>
    public async Task<string?> WhyNotRestoredAsync(OperationContext call)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                await WriteAsync(call, original).ConfigureAwait(false);
                return null;
            }
            catch (Exception e) when (Failures.IsCluster(e))
            {
                if (attempt == RestoreAttempts) return $"{address} probably {Effect} ({e.Message}); run {RestoreCommand}";
            }

            await Task.Delay(Pause, call.Connection.Options.Time).ConfigureAwait(false);
        }
    }

    /// <summary>Asks at least once. A failed request counts as false.</summary>
    protected static async Task<bool> BecomesTrueAsync(OperationContext call, TimeSpan limit, Func<Task<bool>> condition)
    {
        var time = call.Connection.Options.Time;
        var start = time.GetTimestamp();
        while (true)
        {
            var isTrue = await IsTrueAsync(condition).ConfigureAwait(false);
            if (isTrue || time.GetElapsedTime(start) >= limit) return isTrue;
            await Task.Delay(Pause, time).ConfigureAwait(false);
        }
    }

    protected static async Task<bool> IsTrueAsync(Func<Task<bool>> condition)
    {
        try
        {
            return await condition().ConfigureAwait(false);
        }
        catch (Exception e) when (Failures.IsCluster(e))
        {
            return false;
        }
    }

    private async Task WriteAsync(OperationContext call, long value)
    {
        var text = value.ToString(CultureInfo.InvariantCulture);
        await call.Admin.Brokers.UpdateConfigAsync(address, new Dictionary<string, string> { [key] = text }).ConfigureAwait(false);
        var shown = await call.Admin.Brokers.GetConfigAsync(address).ConfigureAwait(false);
        if (ReadBack.FirstDifference(address, (key, text, shown.GetValueOrDefault(key))) is { } problem) throw problem;
    }
}
