using RocketAspire.Clusters.Topology;
using RocketAspire.Production.Programs;

namespace RocketAspire.Production.Targets;

/// <summary>Reaches the files of one node.</summary>
/// <param name="Bash">Runs the script of its input beside these files.</param>
/// <param name="Machine">Nodes with the same one may share disks.</param>
internal sealed record StoreShell(OuterProgram Bash, string Machine)
{
    /// <summary>The <c>PREFIX</c> of a host's installation.</summary>
    public string Prefix { get; init; } = "";

    /// <summary>Where a recorded path is for this shell. <c>install.sh</c> puts only the usual folder below the prefix.</summary>
    public string Locate(string path) => path.StartsWith(HostsPlacement.DataRoot, StringComparison.Ordinal) ? Prefix + path : path;
}
