using RocketAspire.Clusters.Lint;
using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Adoption;

internal sealed class HandWrittenFiles(string folder, ApacheRelease? release)
{
    private const string OrAsk = "or adopt the running cluster with --name-servers";

    private readonly FoundNodes _found = new() { Release = release };

    /// <param name="release">The release that the cluster runs; null when the user doesn't name it.</param>
    public static FoundNodes Read(string folder, string? release) =>
        new HandWrittenFiles(Path.GetFullPath(folder), FoundNodes.ReleaseOf(release)).ReadAll();

    private FoundNodes ReadAll()
    {
        if (!Directory.Exists(folder)) throw new RocketMQSettingException($"{folder}: there is no such folder");
        var files = FolderFiles.Below(folder).Select(ReadFile).OfType<LintFile>().ToLookup(static file => file.Kind);
        if (!files.Contains(LintFileKind.Broker)) _found.Refuse(folder, "has no broker's file that ends in .properties or .conf");
        foreach (var file in files[LintFileKind.Broker]) AddBroker(file);
        foreach (var file in files[LintFileKind.Controller].Concat(files[LintFileKind.BrokerPart]))
            _found.Remarks.Add($"{file.Name}: describes no broker or name server, and is left out");
        AddNameServers([.. files[LintFileKind.NameServer]]);
        return _found;
    }

    private string? FolderHost(LintFile file) =>
        Path.GetFullPath(file.Name, folder).Split('/', '\\').LastOrDefault(HostAddresses.IsAddress);

    private string? HostOf(LintFile file)
    {
        var peer = PeerList.Read(file.Get(BrokerConf.DLegerPeers.Name))
            .FirstOrDefault(one => one.Id == file.Get(BrokerConf.DLegerSelfId.Name));
        string?[] candidates = [FolderHost(file), file.Get(BrokerConf.BrokerIP1.Name), peer.Host];
        return Array.Find(candidates, static host => host is not null && HostAddresses.IsAddressOrName(host));
    }

    private void AddBroker(LintFile file)
    {
        var log = BrokerConf.StorePathCommitLog;
        BrokerConfKey[] needed = [BrokerConf.BrokerName, BrokerConf.NamesrvAddr, BrokerConf.StorePathRootDir];
        if (_found.Release < ApacheDefaults.FirstWithLogInStore) needed = [.. needed, log];
        // Apache takes an empty value as it stands, and not for its default.
        if (file.Content.Get(BrokerConf.BrokerClusterName.Name) is not null) needed = [.. needed, BrokerConf.BrokerClusterName];
        var missing = needed.Select(static key => key.Name).Where(key => file.Get(key).Length == 0).ToList();
        if (missing.Count > 0)
        {
            _found.Refuse(file.Name,
                $"{string.Join(", ", missing)} {(missing.Count == 1 ? "is" : "are")} missing; add what the broker uses, {OrAsk}");
        }

        if (_found.Release is null && file.Get(log.Name).Length == 0)
        {
            _found.Remarks.Add($"{file.Name}: has no {log}. The record assumes the folder commitlog in its store; releases before "
                + $"{ApacheDefaults.FirstWithLogInStore} take ~/store/commitlog, so compare with rocketmq broker config");
        }

        var host = HostOf(file);
        if (host is null)
        {
            _found.Refuse(file.Name,
                $"its host is not known; put it into a folder that has the host's IPv4 address as its name, set brokerIP1, {OrAsk}");
        }

        _found.Brokers.Add(new(file.Name, host ?? "", file.Content));
    }

    /// <summary>Reads a file as its author meant it, and refuses each value that Apache reads differently.</summary>
    private LintFile? ReadFile(string path)
    {
        var name = Path.GetRelativePath(folder, path).Replace('\\', '/');
        if (name.Split('/').Any(static part => part.StartsWith('.'))) return null;
        if (Path.GetFileName(name) is AccountFiles.RulesName or "rmq-proxy.json")
        {
            _found.Remarks.Add(
                $"{name}: publishing writes its own; declare accounts with WithAuthentication, and a proxy with --proxy true");
        }

        if (Path.GetExtension(name).ToLowerInvariant() is not (".properties" or ".conf")) return null;
        var content = new FileInfo(path).Length > SettingsFile.MaxBytes ? new byte[SettingsFile.MaxBytes + 1] : File.ReadAllBytes(path);
        var read = SettingsFile.Read(content, SettingsCatalogue.Broker);
        if (read.Failure is not null || new LintFile(name, read.Pairs).HasNameServerKeys)
            read = SettingsFile.Read(content, SettingsCatalogue.NameServer) is { Failure: null } other ? other : read;
        if (read.Failure is not null || read.Pairs.Lines.Count == 0)
        {
            if (read.Failure is { } failure && !LintFile.MayBeOtherProgram(name)) _found.Refuse(name, failure.Message);
            else _found.Remarks.Add($"{name}: has no settings of RocketMQ, and is left out");
            return null;
        }

        var file = new LintFile(name, read.Pairs);
        CheckReading(file, read.Remarks, PropertiesFile.Parse(content));
        return file;
    }

    /// <summary>A misread value would make the record describe a node that never ran.</summary>
    private void CheckReading(LintFile file, IReadOnlyList<ConfProblem> remarks, PropertiesFile asJavaReads)
    {
        bool IsKnown(string key) => (file.HasNameServerKeys ? NameServerConf.Find(key) : BrokerConf.Find(key)) is not null;
        var errors = remarks.Where(static one => one.Severity == ConfSeverity.Error).ToList();
        foreach (var error in errors.Where(one => one.Key == SettingsFile.EncodingKey || (IsKnown(one.Key) && !SecretKeys.Has(one.Key))))
            _found.Refuse($"{file.Name}:{error.Line}", $"{error.Key} {error.Message}; write the value that the node uses, {OrAsk}");
        if (errors.Exists(static one => one.Key == SettingsFile.EncodingKey)) return;
        foreach (var key in file.Content.Lines.Select(static line => line.Key).Except(errors.Select(static one => one.Key)).Where(IsKnown))
        {
            var (read, meant, place) = (asJavaReads.Get(key) ?? "", file.Get(key), $"{file.Name}:{file.LineOf(key)}");
            if (read == meant || SecretKeys.Has(key) || meant.Length == 0) continue;
            if (read.Trim() != meant)
            {
                _found.Refuse(place, $"Apache reads other characters in {key} than an editor shows; write it in plain ASCII, {OrAsk}");
            }
            else if (!(_found.Release >= ApacheDefaults.FirstThatTrims))
            {
                _found.Refuse(place, $"{key} ends with a blank, which nodes up to 5.1.4 take for a part of the value; remove the blank, "
                    + "and if the node has a folder with it, stop the node and rename that folder");
            }
        }
    }

    private void AddNameServers(List<LintFile> files)
    {
        var listed =
            from broker in _found.Brokers
            from address in FoundNodes.AddressesIn(broker.Settings.Get(BrokerConf.NamesrvAddr.Name))
            select (Broker: broker, Address: address);
        List<LintFile> used = [];
        foreach (var (broker, address) in listed)
        {
            if (HostNames.Split(address) is not var (name, port))
            {
                _found.Refuse(broker.Label, $"namesrvAddr has '{address}'; write an IPv4 address or a host name, and a port");
                continue;
            }

            var host = HostNames.Meant(name, broker.Host);
            if (_found.NameServers.Exists(one => one.Label == $"{host}:{port}")) continue;
            var file = files.Find(one =>
                (FolderHost(one) ?? host) == host && NodeView.OfNameServer("", host, one.Content).ListenPort == port);
            if (file is not null) used.Add(file);
            var settings = (file?.Content ?? PropertiesFile.Empty).With(NameServerConf.ListenPort.Name, $"{port}");
            _found.NameServers.Add(new($"{host}:{port}", host, settings));
            if (host.Length > 0 && !HostAddresses.IsAddress(host) && _found.Brokers.TrueForAll(one => one.Host != host))
                _found.Remarks.Add($"{host} counts as a machine without brokers; if it has one, write its address in namesrvAddr, {OrAsk}");
        }

        foreach (var file in files.Except(used)) _found.Remarks.Add($"{file.Name}: no broker lists this name server, so it is left out");
    }
}
