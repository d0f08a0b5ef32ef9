using RocketAspire.Console.Cluster;
using RocketAspire.Console.Text;
using RocketAspire.Operations;

namespace RocketAspire.Console.Changes;

public sealed class BrokerChanges(ClusterActions actions, Preferences texts) : ChangeSource(actions, texts)
{
    /// <param name="opened">The value that the page showed.</param>
    public PendingChange Set(string group, string address, string key, string opened, string value) =>
        BeginOnOne(new("Broker settings changed", address), async call =>
        {
            var settings = new Dictionary<string, string> { [key] = value };
            var change = await SettingOps.OfBrokerAsync(call, group, address, settings).ConfigureAwait(false);
            var setting = (await change.PreviewAsync().ConfigureAwait(false))[0];
            var proposal = new Proposal(ApplyAsync) { Before = $"{key}={setting.Before}", After = $"{key}={setting.After}" };
            return OfForm(proposal, $"{key}={opened}");

            async Task<string?> ApplyAsync()
            {
                if (await change.ApplyAsync().ConfigureAwait(false) is [{ Remark: { } remark }])
                    call.Note($"{key}: {(remark == SettingOps.NextStart ? L["takes effect at the next start"] : remark)}");
                return null;
            }
        });

    public PendingChange StopWrites(string group) => BeginOnOne(new("Writes stopped", group), async call =>
        new(await BrokerOps.SetWritableAsync(call, group, mayWrite: false).ConfigureAwait(false))
        {
            Lines = [L["Producers stop sending to this group within half a minute. Consumers still receive its messages."]],
            NameToType = group,
        });

    public PendingChange ResumeWrites(string group) => BeginOnOne(new("Writes resumed", group), async call =>
        new(await BrokerOps.SetWritableAsync(call, group, mayWrite: true).ConfigureAwait(false)));
}
