using RocketAspire.Hosting.Connections;
using RocketAspire.Hosting.Engines;
using RocketAspire.TestSupport;
using static RocketAspire.Hosting.Tests.TestModel;

namespace RocketAspire.Hosting.Tests;

/// <summary>What resources that refer to a cluster get, as variables of their environment.</summary>
public sealed class ConnectionTests
{
    private static readonly NetworkIdentifier Containers = KnownNetworkIdentifiers.DefaultAspireContainerNetwork;

    [Fact]
    public void A_process_gets_each_address_in_a_variable_of_its_own() => Model(["--port-offset=0"], cluster =>
    {
        Allocate(cluster);
        Assert.Equal(
            [
                "ConnectionStrings__rocketmq=127.0.0.1:9876;127.0.0.1:9877",
                "ROCKETMQ_HOST=127.0.0.1",
                "ROCKETMQ_NAMESERVERS=127.0.0.1:9876;127.0.0.1:9877",
                "ROCKETMQ_PORT=9876",
                "ROCKETMQ_PROXYENDPOINT=127.0.0.1:8081",
            ],
            Environment(cluster, KnownNetworkIdentifiers.LocalhostNetwork)
        );
    });

    [Fact]
    public void The_connection_string_follows_the_port_offset() => Model(["--port-offset", "100"], cluster =>
    {
        Allocate(cluster);
        var variables = Environment(cluster, KnownNetworkIdentifiers.LocalhostNetwork);
        Assert.Contains("ConnectionStrings__rocketmq=127.0.0.1:9976;127.0.0.1:9977", variables);
    });

    [Fact]
    public void A_group_gives_a_service_all_that_its_consumer_needs() => Model(["--port-offset=0", "--proxy=false"], cluster =>
    {
        var orders = cluster.AddTopic("orders", "Orders");
        var parcels = cluster.AddConsumerGroup("parcels").WithSubscription(orders, "paid").WithOrderedDelivery().WithMaxRetries(5);
        Allocate(cluster);
        Assert.Equal(
            [
                """ConnectionStrings__parcels=NameServers="127.0.0.1:9876;127.0.0.1:9877";Group=parcels;Subscriptions=Orders:paid;"""
                    + "Ordered=true;MaxRetries=5",
                "PARCELS_GROUP=parcels", "PARCELS_HOST=127.0.0.1", "PARCELS_MAXRETRIES=5",
                "PARCELS_NAMESERVERS=127.0.0.1:9876;127.0.0.1:9877", "PARCELS_ORDERED=true", "PARCELS_PORT=9876",
                "PARCELS_SUBSCRIPTIONS=Orders:paid", "PARCELS_TAGS=paid", "PARCELS_TOPIC=Orders",
            ],
            Environment(parcels, KnownNetworkIdentifiers.LocalhostNetwork));
        Assert.Contains("ORDERS_TOPIC=Orders", Environment(orders, KnownNetworkIdentifiers.LocalhostNetwork));
        parcels.WithSubscription(cluster.AddTopic("refunds")).WithPop();
        var both = Environment(parcels, KnownNetworkIdentifiers.LocalhostNetwork)[0];
        Assert.Contains("Subscriptions=\"Orders:paid;refunds:*\";Ordered=true;Pop=true;", both, StringComparison.Ordinal);
    });

    [Fact]
    public void An_existing_cluster_replaces_the_nodes_and_passes_its_account_on() => Model([], cluster =>
    {
        var app = cluster.ApplicationBuilder;
        var orders = cluster.AddTopic("orders");
        var (servers, user) = (app.AddParameter("servers", "192.0.2.1:9876"), app.AddParameter("user", "shop"));
        cluster.RunAsExisting(servers, user, app.AddParameter("password", "a;b", secret: true));
        Assert.Equal(["rocketmq", "orders", "servers", "user", "password"], app.Resources.Select(static resource => resource.Name));
        Assert.Equal(
            [
                """ConnectionStrings__orders=NameServers="192.0.2.1:9876";Topic=orders;AccessKey="shop";SecretKey="a;b" """.TrimEnd(),
                "ORDERS_ACCESSKEY=shop", "ORDERS_NAMESERVERS=192.0.2.1:9876", "ORDERS_SECRETKEY=a;b", "ORDERS_TOPIC=orders",
            ],
            Environment(orders, KnownNetworkIdentifiers.LocalhostNetwork));
    });

    [Fact]
    public void Services_get_the_proxy_and_the_TLS_of_the_existing_cluster_that_is_in_force() => Model(["--proxy=true"], cluster =>
    {
        var app = cluster.ApplicationBuilder;
        Assert.Throws<InvalidOperationException>(() => cluster.WithExistingTls());
        cluster.RunAsExisting(app.AddParameter("servers", "192.0.2.1:9876"));
        Assert.StartsWith(
            "--proxy: the AppHost starts no proxy for an existing cluster; name the cluster's own with WithExistingProxy",
            ClusterBuilder.Of(cluster).Problem?.Message, StringComparison.Ordinal);
        cluster.WithExistingProxy(app.AddParameter("proxy", "192.0.2.1:8081")).WithExistingTls(trustAny: true)
            .PublishAsExisting(app.AddParameter("others", "192.0.2.2:9876")).WithExistingTls("/etc/roots.pem");
        Assert.Null(ClusterBuilder.Of(cluster).Problem);
        Assert.Equal(
            [
                """ConnectionStrings__orders=NameServers="192.0.2.1:9876";Topic=orders;UseTls=true;TlsTrustAny=true""",
                "ORDERS_NAMESERVERS=192.0.2.1:9876", "ORDERS_PROXYENDPOINT=192.0.2.1:8081", "ORDERS_TLSTRUSTANY=true",
                "ORDERS_TOPIC=orders", "ORDERS_USETLS=true",
            ],
            Environment(cluster.AddTopic("orders"), KnownNetworkIdentifiers.LocalhostNetwork));
    });

    [Fact]
    public void A_container_gets_the_way_that_Aspire_made_to_this_machines_loopback_address() => Model(["--port-offset=0"], cluster =>
    {
        Allocate(cluster);
        var variables = Environment(cluster, Containers);
        Assert.Contains("ROCKETMQ_PROXYENDPOINT=tunnel.test:18081", variables);
        Assert.Contains("ROCKETMQ_NAMESERVERS=tunnel.test:19876;tunnel.test:19877", variables);
    });

    [Fact]
    public void A_container_gets_the_remoting_port_of_the_proxy_and_no_binding_widens() => Model(["--port-offset=0"], cluster =>
    {
        var app = cluster.ApplicationBuilder;
        var shop = app.AddContainer("shop", "shop").WithReference(cluster.AddTopic("orders"));
        ClusterBuilder.Of(cluster).Complete();
        ServiceConnections.Adapt(app, cluster.Resource);
        Allocate(cluster);

        var remoting = ProxyRemotingPort.Find(cluster.Resource.Proxy!.Resource)!;
        var variables = VariablesOf(shop, Containers);
        Assert.Contains($"ConnectionStrings__orders=NameServers=\"tunnel.test:{InTunnel(remoting)}\";Topic=orders", variables);
        Assert.Contains($"ORDERS_NAMESERVERS=tunnel.test:{InTunnel(remoting)}", variables);
        Assert.Equal(("127.0.0.1", "127.0.0.1"), (remoting.TargetHost, ClusterBuilder.Of(cluster).BindAddress));
        Assert.Contains("it gets the proxy", ContainerClients.Obstacle(shop.Resource, cluster.Resource), StringComparison.Ordinal);
        shop.WithReference(cluster.AddConsumerGroup("parcels").WithPop());
        Assert.Contains("consumer of parcels fails", ContainerClients.Obstacle(shop.Resource, cluster.Resource), StringComparison.Ordinal);
    });

    [Fact]
    public void The_console_of_an_existing_cluster_checks_certificates_unless_all_are_trusted() => Model([], cluster =>
    {
        cluster.AsExisting(cluster.ApplicationBuilder.AddParameter("name-servers", "192.0.2.1:9876"));
        Assert.Equal(["--trust=system", "--trust-any=true"], cluster.WithExistingTls(checkName: false).Resource.Existing!.ConsoleArguments);
        Assert.Equal(["--trust=system"], cluster.WithExistingTls().Resource.Existing!.ConsoleArguments);
        Assert.Equal(["--trust-any=true"], cluster.WithExistingTls(trustAny: true).Resource.Existing!.ConsoleArguments);
    });

    [Fact]
    public void An_executable_with_a_project_is_a_service_in_dotnet() => Model([], cluster =>
    {
        var shop = cluster.ApplicationBuilder.AddExecutable("shop", "dotnet", ".");
        Assert.False(ServiceConnections.IsDotnet(shop.Resource));
        Assert.True(ServiceConnections.IsDotnet(shop.WithAnnotation(new ShopProject()).Resource));
    });

    [Fact]
    public void An_address_of_a_network_is_the_same_for_all_and_needs_no_way() =>
        Model(["--port-offset=0", "--host", "192.0.2.7", "--name-servers=1"], cluster =>
        {
            string[] expected =
            [
                "ConnectionStrings__rocketmq=192.0.2.7:9876",
                "ROCKETMQ_HOST=192.0.2.7",
                "ROCKETMQ_NAMESERVERS=192.0.2.7:9876",
                "ROCKETMQ_PORT=9876",
                "ROCKETMQ_PROXYENDPOINT=192.0.2.7:8081",
            ];
            Assert.Equal(expected, Environment(cluster, KnownNetworkIdentifiers.LocalhostNetwork));
            Assert.Equal(expected, Environment(cluster, Containers));
            Assert.Null(ContainerClients.Obstacle(new ContainerResource("shop"), cluster.Resource));
        });

    [Fact]
    public void Nothing_refers_to_a_proxy_that_is_not_there()
    {
        Model(["--proxy=false"], cluster => Assert.DoesNotContain("ProxyEndpoint", Names(cluster)));
        Model([], cluster =>
        {
            Assert.Contains("ProxyEndpoint", Names(cluster));
            var app = cluster.ApplicationBuilder;
            app.Resources.Remove(app.Resources.Single(static r => r.Name == "rocketmq-proxy"));
            Assert.DoesNotContain("ProxyEndpoint", Names(cluster));
        });
    }

    [Fact]
    public void The_proxy_has_a_remoting_port_only_on_request()
    {
        Model([], cluster => Assert.DoesNotContain("ProxyRemotingEndpoint", Names(cluster)));
        Model(["--proxy-remoting=false"], cluster => Assert.DoesNotContain("ProxyRemotingEndpoint", Names(cluster.WithProxyRemoting())));
        Model(["--proxy=false"], cluster => Assert.DoesNotContain("ProxyRemotingEndpoint", Names(cluster.WithProxyRemoting())));
        Model(["--proxy=false", "--proxy-remoting"], cluster =>
            Assert.StartsWith("--proxy-remoting: needs the proxy", ClusterBuilder.Of(cluster).Problem!.Message, StringComparison.Ordinal)
        );
    }

    [Theory]
    [InlineData("--port-offset=100 --proxy-remoting", null, "127.0.0.1:8180")]
    [InlineData("--port-offset=100", 9080, "127.0.0.1:9080")]
    [InlineData("--port-offset=0 --host=192.0.2.7 --proxy-remoting=true", null, "192.0.2.7:8080")]
    public void A_service_gets_the_remoting_address(string args, int? port, string expected) => Model(args.Split(' '), cluster =>
    {
        if (port is not null) cluster.WithProxyRemoting().WithProxyRemoting(port).WithNameServers(1);
        Allocate(cluster);
        Assert.Contains("ROCKETMQ_PROXYREMOTINGENDPOINT=" + expected, Environment(cluster, KnownNetworkIdentifiers.LocalhostNetwork));
    });

    [Fact]
    public void The_remoting_port_yields_to_a_resource_that_declares_the_same_port() => Model([], cluster =>
    {
        var (app, port) = (cluster.ApplicationBuilder, FreePorts.Next());
        var proxy = cluster.WithProxyRemoting(port).Resource.ProxyRemoting!.Resource;
        Assert.Null(ProxyRemotingPort.MoveIfTaken(proxy, app.Resources, "127.0.0.1"));
        app.AddExecutable("shop", "shop", "/").WithHttpEndpoint(port);

        var line = ProxyRemotingPort.MoveIfTaken(proxy, app.Resources, "127.0.0.1");

        var moved = ProxyRemotingPort.Find(proxy)!.Port;
        Assert.NotEqual(port, moved);
        Assert.Equal($"proxy: port {port} belongs to shop, so the remoting port is {moved}", line);
    });

    [Fact]
    public void What_clients_in_a_container_can_not_do_is_said_with_the_way_out()
    {
        const string Brokers = "shop is a container, and the brokers of rocketmq tell clients a loopback address, which is the container "
            + "itself there: ";
        const string WayOut = "; to let all clients connect, start the AppHost with --host and an address of this machine that containers reach";
        Model([], cluster => Assert.Equal(
            Brokers + "only clients of RocketMQ 5 work in it, at the proxy (connection property ProxyEndpoint)" + WayOut,
            ContainerClients.Obstacle(new ContainerResource("shop"), cluster.Resource)
        ));
        Model(["--proxy=false"], cluster => Assert.Equal(
            Brokers + "no client works in it" + WayOut,
            ContainerClients.Obstacle(new ContainerResource("shop"), cluster.Resource)
        ));
    }

    private static IEnumerable<string> Names(IResourceBuilder<RocketMQClusterResource> cluster) =>
        ((IResourceWithConnectionString)cluster.Resource).GetConnectionProperties().Select(static p => p.Key);

    private static int InTunnel(EndpointAnnotation endpoint) => (endpoint.Port!.Value + 10_000) % 60_000;

    /// <summary>What the control plane does before anything that refers to an endpoint starts.</summary>
    private static void Allocate(IResourceBuilder<RocketMQClusterResource> cluster)
    {
        foreach (var endpoint in cluster.ApplicationBuilder.Resources.SelectMany(static r => r.Annotations.OfType<EndpointAnnotation>()))
        {
            endpoint.AllocatedEndpoint = new AllocatedEndpoint(endpoint, "127.0.0.1", endpoint.Port!.Value);
            var inside = new AllocatedEndpoint(
                endpoint,
                "tunnel.test",
                InTunnel(endpoint),
                EndpointBindingMode.SingleAddress,
                targetPortExpression: null,
                Containers
            );
            endpoint.AllAllocatedEndpoints.AddOrUpdateAllocatedEndpoint(Containers, inside);
        }
    }

    /// <summary>The variables of a resource with a reference to the cluster, as the network that it is in sees them.</summary>
    private static List<string> Environment(IResourceBuilder<IResourceWithConnectionString> cluster, NetworkIdentifier network) =>
        VariablesOf(
            cluster.ApplicationBuilder.CreateResourceBuilder(new ExecutableResource("client", "client", "/")).WithReference(cluster),
            network);

    private sealed class ShopProject : IProjectMetadata
    {
        public string ProjectPath => "Shop.csproj";
    }
}
