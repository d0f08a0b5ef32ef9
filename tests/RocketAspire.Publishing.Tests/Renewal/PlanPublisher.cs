using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting;
using RocketAspire.Production.Adoption;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Records;

namespace RocketAspire.Publishing.Tests.Renewal;

/// <summary>Publishes plans into one folder, again and again, without the cost of an AppHost. A plan without accounts is open.</summary>
/// <param name="kind">hosts, compose or kubernetes.</param>
internal sealed class PlanPublisher(string folder, string kind)
{
    /// <summary>The releases that wrote no record had no offsets repair.</summary>
    public const string AsWithoutRecord = "offsets-repair=false";

    public static ClusterPlan Usual => ClusterPlan.Named(ClusterPlan.DefaultTopology, "rocketmq-cluster")!;

    public ClusterRecord Record => FormerFolder.Open(folder).Record!;

    /// <summary>What hosts get unless a switch names others.</summary>
    public string Hosts { get; set; } = "10.0.0.1,10.0.0.2";

    /// <summary>Whether it publishes as a deployment does.</summary>
    public bool CarriesFiles { get; init; }

    /// <summary>The usual plan with one setting for all brokers.</summary>
    public static ClusterPlan With(string key, string value) => Usual with { Settings = [new(null, key, value)] };

    /// <summary>Begins a folder with the record of an adopted cluster.</summary>
    public static PlanPublisher Adopting(string folder, AdoptedCluster adopted)
    {
        Directory.CreateDirectory(folder);
        File.WriteAllText(Path.Combine(folder, RecordFile.Name), RecordFile.Write(adopted.Record));
        return new(folder, "hosts") { Hosts = string.Join(',', adopted.Record.Hosts) };
    }

    /// <param name="switches">Each of the form <c>name=value</c>.</param>
    /// <returns>The summary.</returns>
    public string Publish(ClusterPlan plan, params string[] switches)
    {
        string[] all = ["publish=" + kind, "output-path=" + folder, .. kind == "hosts" ? ["hosts=" + Hosts] : (string[])[], .. switches];
        var request = PublishRequest.From(RocketMQSettings.Read(
            [.. all.Select(static one => one.Split('=', 2)).Select(static pair => new GivenSetting(pair[0], "--" + pair[0], pair[1]))]))!;
        request = request with { CarriesFiles = CarriesFiles, Accounts = request.Accounts ?? (plan.Access is null ? false : null) };
        var said = new StringWriter();
        PublishedOutput.Write(folder, folder, [("rocketmq", former => PublishedCluster.Make(request.Into(former), plan))], said);
        return said.ToString();
    }

    /// <summary>Also asserts that no file has changed.</summary>
    public string Refusal(ClusterPlan plan, params string[] switches)
    {
        var before = Published.Files(folder);
        var refusal = Assert.Throws<RocketMQSettingException>(() => Publish(plan, switches));
        Assert.Equal(before, Published.Files(folder));
        return refusal.Message;
    }

    /// <summary>Makes the record one that an earlier version has written.</summary>
    public void EditRecord(string text, string replacement)
    {
        var file = Path.Combine(folder, RecordFile.Name);
        Assert.Contains(text, File.ReadAllText(file));
        File.WriteAllText(file, File.ReadAllText(file).Replace(text, replacement, StringComparison.Ordinal));
    }

    /// <summary>Makes the folder one of a release that wrote neither record nor list.</summary>
    public void ForgetRecord()
    {
        File.Delete(Path.Combine(folder, RecordFile.Name));
        File.Delete(Path.Combine(folder, OutputFolder.ListName));
    }

    /// <summary>Where each node's data is, read from the files that deploy it and not from the record.</summary>
    public Dictionary<string, string> Places() => UnrecordedFolder.Read(folder)!.Nodes.ToDictionary(static node => node.Name, static node =>
        $"{node.Address} {node.Volume} {node.ClaimSize} {node.ClaimClass} " + string.Join(' ', node.IsNameServer
            ? [node.Settings.Get("kvConfigPath") ?? ""]
            : BoundSettings.OfBroker.Select(key => BoundSettings.ValueOf(node.Settings, key))));
}
