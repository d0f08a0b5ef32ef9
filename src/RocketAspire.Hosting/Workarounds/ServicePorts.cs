using System.Globalization;
using Aspire.Hosting;
using Microsoft.Extensions.Configuration;
using RocketAspire.Clusters.Settings;

namespace RocketAspire.Hosting.Workarounds;

/// <summary>
/// Keeps the ports of services apart from those of nodes. Aspire picks a service's port between 10000 and 32767, long before the service
/// binds it, and doesn't know all ports that a node opens.
/// </summary>
/// <remarks>
/// It is a source of configuration, so that it answers from the finished model. Aspire prefers
/// <c>ASPIRE_PROXYLESS_ENDPOINT_PORT_RANGE</c> to these two settings.
/// </remarks>
internal sealed class ServicePorts(IDistributedApplicationBuilder app) : ConfigurationProvider, IConfigurationSource
{
    private const string FirstKey = "DcpPublisher:ProxylessEndpointPortRangeStart";
    private const string LastKey = "DcpPublisher:ProxylessEndpointPortRangeEnd";

    /// <summary>On Linux, the ports of outgoing connections follow.</summary>
    private const int LastPort = 32_767;

    public static void AddTo(IDistributedApplicationBuilder app) => ((IConfigurationBuilder)app.Configuration).Add(new ServicePorts(app));

    public IConfigurationProvider Build(IConfigurationBuilder builder) => this;

    public override bool TryGet(string key, out string? value)
    {
        value = null;
        var isRangeKey = key is FirstKey or LastKey;
        if (!isRangeKey || HasUsersRange()) return false;
        var (first, last) = WidestFreeRange();
        value = (key == FirstKey ? first : last).ToString(CultureInfo.InvariantCulture);
        return true;
    }

    private bool HasUsersRange() => ((IConfigurationRoot)app.Configuration).Providers
        .Any(provider => provider != this && (provider.TryGet(FirstKey, out _) || provider.TryGet(LastKey, out _)));

    /// <summary>A large offset of the user's, or a cluster of many brokers, puts nodes among the ports for services.</summary>
    private (int First, int Last) WidestFreeRange()
    {
        var ofNodes = app.Resources.OfType<RocketMQClusterResource>()
            .SelectMany(static cluster => cluster.Topology?.Ports() ?? [])
            .Select(static used => used.Port)
            .Where(static port => port is >= PortBlock.End and <= LastPort);
        List<int> borders = [PortBlock.End - 1, .. ofNodes.Order(), LastPort + 1];
        var (below, above) = borders.Zip(borders.Skip(1)).MaxBy(static gap => gap.Second - gap.First);
        return (below + 1, above - 1);
    }
}
