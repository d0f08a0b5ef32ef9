using RocketAspire.Hosting;
using RocketAspire.TestSupport.AppHosts;

namespace RocketAspire.Containers.Long.Tests;

/// <summary>Containers of an application that refer to a cluster.</summary>
public sealed class ContainerClientTests
{
    /// <summary>
    /// Speaks RocketMQ's protocol as the image's health check does (total length, header length, JSON header). Asks the name server for the
    /// cluster (106), and then the broker, at the address that the name server told, for its settings (26). The proxy takes a connection.
    /// </summary>
    private const string Client = """
        ask() {
          header="{\"code\":$3,\"flag\":0,\"language\":\"OTHER\",\"opaque\":7,\"version\":399,\"extFields\":{}}"
          length=${#header}
          { printf "\\000\\000\\000\\$(printf %03o $((length + 4)))\\000\\000\\000\\$(printf %03o "$length")%s" "$header"; sleep 1; } |
            nc -w 5 "$1" "$2" | tr -d '\000'
        }
        broker=$(ask "$ROCKETMQ_HOST" "$ROCKETMQ_PORT" 106 | grep -o '10\.231\.[0-9.]*:[0-9]*' | head -n 1)
        nc -w 5 "${ROCKETMQ_PROXYENDPOINT%:*}" "${ROCKETMQ_PROXYENDPOINT#*:}" </dev/null || exit
        ask "${broker%:*}" "${broker#*:}" 26 | grep -q '"opaque":7' && echo "answered: $broker"
        """;

    [Fact]
    public async Task A_container_reaches_the_brokers_at_the_addresses_that_name_servers_tell()
    {
        OurImage.Need();
        var limit = Limited(TimeSpan.FromMinutes(3));
        await using var builder = DistributedApplicationTestingBuilder.Create(
            ["--engine", "container", "--image", OurImage.Name, "--topology", "single", "--port-offset", "auto", "--proxy", "true"]
        );
        var cluster = builder.AddRocketMQ("rocketmq");
        var image = OurImage.Name.Split(':');
        var client = builder.AddContainer("client", image[0], image[1]).WithArgs("sh", "-c", Client)
            .WithReference(cluster).WaitFor(cluster);
        await using var app = await builder.StartAsync(limit);
        await app.ResourceNotifications.WaitForResourceAsync("client", KnownResourceStates.TerminalStates, limit);

        var broker = cluster.Resource.Topology!.Brokers.Single().Address;
        Assert.StartsWith("10.231.", broker, StringComparison.Ordinal);
        var lines = await app.LogsAsync(client.Resource, "answered: ", limit);

        Assert.EndsWith("answered: " + broker, lines[^1], StringComparison.Ordinal);
    }
}
