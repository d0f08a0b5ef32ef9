using System.Text.Json;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Production.Publishing;
using RocketAspire.TestSupport;

namespace RocketAspire.Hosting.Tests.Publishing;

/// <summary>What <c>aspire publish</c> and <c>aspire deploy</c> make of an application with clusters.</summary>
public sealed class PublishStepTests : TemporaryFolderCase
{
    [Fact]
    public async Task A_cluster_is_written_beside_the_application()
    {
        File.WriteAllText(Folder["docker-compose.yaml"], "the application's");
        var said = await RunAsync("publish", [], builder => builder.AddRocketMQ("rocketmq"));
        Assert.Equal(["docker-compose.yaml", "rocketmq"], Names());
        Assert.True(File.Exists(Folder["rocketmq/docker-compose.yml"]));
        Assert.Contains(said, line => line.Contains("broker-a (SYNC_MASTER) on port 10911", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("", "kustomization.yaml")]
    [InlineData("--publish compose", "docker-compose.yml")]
    [InlineData("--hosts 10.0.0.1,10.0.0.2", "10.0.0.2/install.sh")]
    public async Task The_applications_environment_chooses_the_kind_unless_a_setting_does(string args, string file)
    {
        await RunAsync("publish", args.Split(' ', StringSplitOptions.RemoveEmptyEntries), builder =>
        {
            var cluster = builder.AddRocketMQ("rocketmq");
            builder.AddResource(new KubernetesEnvironmentResource());
            if (args.Length > 0) cluster.PublishAs(PublishTarget.Hosts, "10.0.0.8", "10.0.0.9");
        });
        Assert.True(File.Exists(Folder["rocketmq/" + file]));
    }

    [Fact]
    public async Task The_applications_chart_leaves_out_the_folders_of_the_clusters()
    {
        File.WriteAllText(Folder[".helmignore"], "# mine\r\n/audit/\r\n*.bak");
        for (var publish = 0; publish < 2; publish++)
        {
            await RunAsync("publish", [], builder =>
            {
                builder.AddResource(new KubernetesEnvironmentResource());
                foreach (var name in (string[])["orders", "audit", "archive"]) builder.AddRocketMQ(name);
            });
        }

        var rules = File.ReadAllLines(Folder[".helmignore"]).Order(StringComparer.Ordinal);
        Assert.Equal(["# mine", "*.bak", "/archive.*/", "/archive/", "/audit.*/", "/audit/", "/orders.*/", "/orders/"], rules);
    }

    [Fact]
    public async Task Each_cluster_has_a_folder_and_on_one_machine_ports_of_its_own()
    {
        await RunAsync("publish", [], builder =>
        {
            builder.AddRocketMQ("orders");
            builder.AddRocketMQ("audit");
            // The last one given wins.
            builder.AddRocketMQ("archive").PublishAs(PublishTarget.Kubernetes).PublishAs(PublishTarget.Hosts, "10.0.0.1", "10.0.0.2");
        });
        Assert.Equal(["archive", "audit", "orders"], Names());
        Assert.Contains("9876:9876", File.ReadAllText(Folder["orders/docker-compose.yml"]), StringComparison.Ordinal);
        Assert.Contains("9916:9916", File.ReadAllText(Folder["audit/docker-compose.yml"]), StringComparison.Ordinal);
        Assert.Contains("listenPort=9876", File.ReadAllText(Folder["archive/10.0.0.1/conf/namesrv-1.conf"]), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_step_of_a_cluster_writes_that_one_alone()
    {
        await RunAsync("publish-audit", [], builder =>
        {
            builder.AddRocketMQ("orders");
            builder.AddRocketMQ("audit");
        });
        Assert.Equal(["audit"], Names());
    }

    [Theory]
    [InlineData("publish", true)]
    [InlineData("publish-rocketmq", true)]
    [InlineData("later", false)]
    public async Task What_can_t_be_published_is_told_in_one_line_and_doesn_t_stop_a_deployment(string step, bool isError)
    {
        var isDeployed = false;
        var said = await RunAsync(step, ["--publish", "hosts", "--hosts", "10.0.0.1"], builder =>
        {
            builder.AddRocketMQ("rocketmq");
            // As that of a Docker Compose environment, which needs what is published.
#pragma warning disable ASPIREPIPELINES001
            builder.Pipeline.AddStep("later", _ => Task.FromResult(isDeployed = true), dependsOn: "publish");
#pragma warning restore ASPIREPIPELINES001
        });
        const string Reason = "--hosts: 1 given, but broker-a has 2 nodes and needs 2 hosts at least, so that it outlives the loss of one";
        Assert.Equal(
            isError,
            said.Any(line => line.StartsWith("Error: ", StringComparison.Ordinal) && line.Contains(Reason, StringComparison.Ordinal))
        );
        Assert.DoesNotContain(said, line => line.Contains("   at RocketAspire.", StringComparison.Ordinal));
        Assert.Equal(!isError, isDeployed);
        Assert.Empty(Names());
    }

    [Theory]
    [InlineData("--publish helm", "--publish: 'helm' is not allowed; allowed: hosts, compose, kubernetes")]
    [InlineData("--publish hosts", "--publish hosts: --hosts is missing; allowed: IPv4 addresses separated by commas")]
    [InlineData("--publish compose --hosts 10.0.0.1", "--hosts: only --publish hosts takes it")]
    public async Task A_wrong_setting_is_told(string args, string reason)
    {
        var said = await RunAsync("publish", args.Split(' '), builder => builder.AddRocketMQ("rocketmq"));
        Assert.Contains(
            said,
            line => line.StartsWith("Error: ", StringComparison.Ordinal) && line.Contains(reason, StringComparison.Ordinal)
        );
        Assert.Empty(Names());
    }

    [Fact]
    public async Task What_a_run_needs_means_nothing_for_what_is_published()
    {
        string[] run = ["--data-path", Folder["data"], "--port-offset", "auto", "--host", "127.0.0.1", "--sample"];
        await RunAsync("publish", run, builder => builder.AddRocketMQ("rocketmq"));
        Assert.Equal(["rocketmq"], Names());
        var broker = File.ReadAllText(Folder["rocketmq/conf/broker-a/broker-a.properties"]);
        Assert.DoesNotContain("127.0.0.1", broker, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_manifest_has_all_that_its_references_name()
    {
        await Pipeline.RunAsync(Folder["manifest.json"], "publish-manifest", [], builder =>
            builder.AddContainer("shop", "example.com/shop").WithReference(builder.AddRocketMQ("rocketmq"))
        );
        using var manifest = JsonDocument.Parse(File.ReadAllText(Folder["manifest.json"]));
        var resources = manifest.RootElement.GetProperty("resources");
        var reference = resources.GetProperty("shop").GetProperty("env").GetProperty("ConnectionStrings__rocketmq").GetString();
        Assert.Equal("{rocketmq.connectionString}", reference);
        Assert.Equal(
            "{rocketmq-name-servers.value}",
            resources.GetProperty("rocketmq").GetProperty("connectionString").GetString()
        );
        Assert.Equal("parameter.v0", resources.GetProperty("rocketmq-name-servers").GetProperty("type").GetString());
    }

    [Fact]
    public async Task Neither_an_existing_nor_an_excluded_cluster_is_written()
    {
        await RunAsync("publish", [], builder =>
        {
            builder.AddRocketMQ("orders").PublishAsExisting(builder.AddParameter("servers", "192.0.2.1:9876"));
            builder.AddRocketMQ("audit").ExcludeFromManifest();
            builder.AddRocketMQ("archive").RunAsExisting(builder.AddParameter("others", "192.0.2.2:9876")).RunAsContainer(tag: "4.9.7");
            Assert.DoesNotContain(builder.Resources, static resource => resource.Name == "orders-name-servers");
        });
        Assert.Equal(["archive"], Names());
        Assert.DoesNotContain("4.9.7", File.ReadAllText(Folder["archive/docker-compose.yml"]), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_applications_own_image_tag_is_not_published()
    {
        await RunAsync("publish", ["--image-tag", "1.4.2"], builder => builder.AddRocketMQ("rocketmq").AddTopic("orders"));
        Assert.DoesNotContain("1.4.2", File.ReadAllText(Folder["rocketmq/docker-compose.yml"]), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Services_get_the_variables_of_development_and_keep_their_secrets_in_the_next_publish()
    {
        var first = await PublishAsync();
        var secret = SecretsFile.Read(Folder["rocketmq"])["ROCKETMQ_SERVICE_SHOP_SECRET"];
        Assert.Equal(
            [
                "ORDERS_ACCESSKEY=service-shop", "ORDERS_HOST=10.0.0.1", "ORDERS_NAMESERVERS=10.0.0.1:9876;10.0.0.2:9876",
                "ORDERS_PORT=9876", "ORDERS_PROXYENDPOINT=10.0.0.1:8081;10.0.0.2:8081", "ORDERS_SECRETKEY=" + secret, "ORDERS_TOPIC=orders",
            ],
            first[1..]);
        var file = File.ReadAllText(Folder["rocketmq/secrets.env"]);
        Assert.Equal(first, await PublishAsync());
        Assert.Equal(file, File.ReadAllText(Folder["rocketmq/secrets.env"]));

        async Task<List<string>> PublishAsync()
        {
            IResourceBuilder<ExecutableResource> shop = null!;
            await RunAsync("publish", ["--hosts", "10.0.0.1,10.0.0.2"], builder => shop = builder.AddExecutable("shop", "shop", ".")
                .WithReference(builder.AddRocketMQ("rocketmq").WithAuthentication().AddTopic("orders")));
            return TestModel.VariablesOf(shop);
        }
    }

    private Task<IReadOnlyList<string>> RunAsync(string step, string[] args, Action<IDistributedApplicationBuilder> compose) =>
        Pipeline.RunAsync(Folder.Path, step, args, compose);

    private IEnumerable<string> Names() =>
        Directory.EnumerateFileSystemEntries(Folder.Path).Select(path => Path.GetFileName(path)!).Order(StringComparer.Ordinal);
}
