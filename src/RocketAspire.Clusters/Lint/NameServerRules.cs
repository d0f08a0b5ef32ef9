using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Lint;

internal static class NameServerRules
{
    private static readonly string[] DLedgerKeys =
        [NameServerConf.ControllerDLegerGroup.Name, NameServerConf.ControllerDLegerPeers.Name, NameServerConf.ControllerDLegerSelfId.Name];

    private static readonly string[] JRaftKeys = ["jRaftGroupId", "jRaftServerId", "jRaftInitConf", "jRaftControllerRPCAddr"];

    public static IEnumerable<ConfProblem> Check(LintFile file)
    {
        var enable = NameServerConf.EnableControllerInNamesrv;
        if (file.Kind == LintFileKind.NameServer && !enable.Parse(file.Content.Get(enable.Name)))
            return Unused(file, [.. DLedgerKeys, .. JRaftKeys], $"without {enable.Name}=true");
        return file.IsJRaft
            ? Unused(file, DLedgerKeys, "with controllerType=jRaft")
            : Unused(file, JRaftKeys, "without controllerType=jRaft").Concat(DLedger(file));
    }

    private static IEnumerable<ConfProblem> DLedger(LintFile file)
    {
        foreach (var key in DLedgerKeys.Where(key => file.Get(key).Length == 0))
        {
            var cause = file.Kind == LintFileKind.Controller ? key : NameServerConf.EnableControllerInNamesrv.Name;
            yield return file.Problem(ConfSeverity.Error, cause, $"a controller needs {key} too");
        }

        var selfKey = NameServerConf.ControllerDLegerSelfId.Name;
        var (self, peers) = (file.Get(selfKey), file.Get(NameServerConf.ControllerDLegerPeers.Name));
        if (self.Length == 0 || peers.Length == 0 || AddressRules.IsPlaceholder(self + peers)) yield break;
        if (PeerList.Read(peers).All(peer => peer.Id != self))
            yield return file.Problem(ConfSeverity.Error, selfKey, $"{self} is not among controllerDLegerPeers");
    }

    private static IEnumerable<ConfProblem> Unused(LintFile file, string[] keys, string when) =>
        keys.Where(key => file.Get(key).Length > 0).Select(key => file.Problem(ConfSeverity.Warning, key, $"has no effect {when}"));
}
