using RocketAspire.Client.Admin;
using RocketAspire.Hosting;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Protocol.Config;
using RocketAspire.Tool.Connections;
using RocketAspire.Tool.Operations;

namespace RocketAspire.Tool.Declarations;

/// <summary>The record that a publish has written beside a topics file, which names the cluster's broker groups.</summary>
internal static class RecordBeside
{
    private const string Advice = $"start it, because {RecordFile.Name} lists it; for another cluster, give the file on standard input";

    /// <summary>Makes the command expect the recorded groups. Users also apply the file to other clusters, which only get a note.</summary>
    /// <param name="hasAccounts">A replica copies topics and groups when it returns, but no accounts.</param>
    public static async Task ExpectAsync(OperationCall call, string topicsFile, bool hasAccounts)
    {
        var file = Path.Combine(Path.GetDirectoryName(topicsFile)!, RecordFile.Name);
        if (!File.Exists(file)) return;
        var published = BrokersOf(call, file);
        if (published.Count == 0) return;
        var view = await call.ViewAsync();
        if (hasAccounts) await ReportMissingNodesAsync(call, view, published);
        var missing = published.Select(static node => node.Group!).Except(view.Groups).ToList();
        if (missing.Count == 0) return;
        if (await IsRecordedAsync(call, view, published))
            call.Session.Expected = [.. call.Session.Expected, .. missing.Select(static name => new ExpectedGroup(name, Advice))];
        else
            call.Note($"the file was published for a cluster at other addresses, which also has {string.Join(", ", missing)}");
    }

    /// <summary>The other nodes still get the file, and the command then ends with the exit code of a gap.</summary>
    private static async Task ReportMissingNodesAsync(OperationCall call, BrokerView view, List<RecordedNode> published)
    {
        foreach (var (group, recorded) in published.CountBy(static node => node.Group!))
        {
            var registered = view.Only([group]).Nodes.DistinctBy(static node => node.Address).Count();
            if (registered == 0 || registered >= recorded) continue;
            if (!await IsRecordedAsync(call, view, published)) return;
            var problem = $"has {recorded} nodes and {registered} registered, so a node may lack accounts";
            var gap = ClusterGap.Of(group, problem, "run the command again when rocketmq broker list shows each node");
            call.Session.AddGap(AnswerGap.Of(gap with { LacksOneNode = true }));
        }
    }

    /// <summary>The topics file is complete without the record, so a record that can't be read doesn't stop the command.</summary>
    private static List<RecordedNode> BrokersOf(OperationCall call, string file)
    {
        try
        {
            return [.. RecordFile.Read(FormerFolder.ReadText(file), file).Active.Where(static node => !node.IsNameServer)];
        }
        catch (Exception e) when (e is RocketMQSettingException or IOException or UnauthorizedAccessException)
        {
            call.Note($"a stopped broker group may go unnoticed, because the record can't be read: {e.Message}");
            return [];
        }
    }

    /// <summary>A container can register under another address than the recorded one, but it has the recorded name servers.</summary>
    private static async Task<bool> IsRecordedAsync(OperationCall call, BrokerView view, List<RecordedNode> published)
    {
        if (view.Nodes.Any(one => published.Exists(node => node.Address == one.Address))) return true;
        var key = BrokerConf.NamesrvAddr.Name;
        var settings = await call.Admin.Brokers.GetConfigAsync(view.DemandMasters()[0].Address, call.Token);
        return settings.TryGetValue(key, out var nameServers) && published.Exists(node => node.Settings.Get(key) == nameServers);
    }
}
