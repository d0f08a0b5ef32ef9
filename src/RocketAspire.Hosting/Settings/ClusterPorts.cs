using Aspire.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;

namespace RocketAspire.Hosting.Settings;

/// <summary>
/// By how much a cluster's ports are moved. Without a wish of the user's the usual ports go to the first cluster of the machine, and each
/// other one takes a free block: a second cluster in the AppHost, a second AppHost, and one that Aspire runs isolated or in a test.
/// </summary>
/// <param name="isOwnOffset">Whether the offset of the settings is meant for this cluster alone.</param>
internal sealed class ClusterPorts(IDistributedApplicationBuilder app, RocketMQSettings settings, bool isOwnOffset)
{
    private PortBlock? _block;
    private bool _isChosen;

    public int Offset => _block?.Offset ?? settings.PortOffset ?? 0;

    /// <summary>Whether the cluster has a free block only because another program's cluster has the usual ports.</summary>
    public bool IsDisplaced { get; private set; }

    /// <summary>Chooses once, however often the cluster is planned anew: its nodes keep their ports.</summary>
    /// <param name="place">Places the cluster at an offset; null while its plan can't work.</param>
    /// <param name="isFree">Whether all ports of what stands there are free.</param>
    public void Choose(Func<int, ClusterTopology?> place, Func<int, ClusterTopology, bool> isFree)
    {
        if (_isChosen || place(0) is null) return;
        _isChosen = true;
        if (WantsBlock()) _block = PortBlock.Reserve(offset => place(offset) is { } there && isFree(offset, there));
        else if (!settings.HasPortOffset) _block = PortBlock.TryUsual();
        if (_block is null) return;
        var block = _block;
        app.Services.AddSingleton(_ => block);
        // A usual host reads these options when it is built, so an application that never starts releases its ports too.
        app.Services.AddOptions<ConsoleLifetimeOptions>().Configure<IEnumerable<PortBlock>>(static (_, _) => { });
    }

    /// <summary>Hands the locks on the ports to the application, which releases them when it is disposed of.</summary>
    public static void HoldUntilEnd(IServiceProvider services) => _ = services.GetServices<PortBlock>();

    private bool WantsBlock()
    {
        if (settings.PortOffset is null) return true;
        if (isOwnOffset) return false;
        // The first cluster has the ports that the user asked for.
        if (app.Resources.OfType<RocketMQClusterResource>().Any(static other => other.Nodes.Count > 0)) return true;
        if (settings.HasPortOffset) return false;
        if (app.Configuration.GetValue<bool>("DcpPublisher:RandomizePorts")) return true;
        IsDisplaced = PortBlock.IsUsualTaken();
        return IsDisplaced;
    }
}
