using System.Text;
using Microsoft.Extensions.Configuration;
using RocketAspire.Production.Publishing;
using RocketAspire.TestSupport;

namespace RocketAspire.Hosting.Tests.Publishing;

/// <summary>Aspire remembers the parameters of a deployment. Those values must override neither the user nor the cluster.</summary>
public sealed class DeploymentCacheTests : TemporaryFolderCase
{
    // Each deployment runs this step, which fills the cache.
    private const string Deploy = "process-parameters";
    private const string Publish = "publish";
    private const string ShopSecret = "--Parameters:rocketmq_service_shop_secret=";
    private const string NameServers = "--Parameters:rocketmq_name_servers=";

    private Action<IResourceBuilder<RocketMQClusterResource>> _shape = static _ => { };
    private Func<IResource> _environment = static () => new DockerComposeEnvironmentResource();
    private bool _callsAuthentication = true;
    private string _home = "home";
    private string _output = "out";

    [Fact]
    public async Task A_folder_keeps_its_secrets_after_a_deployment_into_another_folder()
    {
        var first = await RunAsync(Publish);
        var secrets = File.ReadAllText(Folder["out/rocketmq/.env"]);
        _output = "other";
        Assert.NotEqual(first["SECRETKEY"], (await RunAsync(Deploy))["SECRETKEY"]);

        _output = "out";
        Assert.Equal(first["SECRETKEY"], (await RunAsync(Publish))["SECRETKEY"]);
        Assert.Equal(secrets, File.ReadAllText(Folder["out/rocketmq/.env"]));
    }

    [Fact]
    public async Task A_secret_is_rotated_after_a_deployment_and_the_revoked_one_stays_away()
    {
        await RunAsync(Publish);
        await RunAsync(Deploy);
        Assert.Equal("givenByUser1", (await RunAsync(Publish, ShopSecret + "givenByUser1"))["SECRETKEY"]);
        Assert.Equal("givenByUser1", PublishedSecret());

        _home = "colleague";
        await RunAsync(Publish, ShopSecret + "givenByColleague1");
        _home = "home";
        Assert.Equal("givenByColleague1", (await RunAsync(Publish))["SECRETKEY"]);
        Assert.Equal("givenByColleague1", PublishedSecret());
    }

    [Fact]
    public async Task A_new_folder_gets_the_secrets_of_the_last_deployment()
    {
        var deployed = await RunAsync(Deploy);
        await RunAsync(Publish);
        Assert.Equal(deployed["SECRETKEY"], PublishedSecret());
    }

    [Fact]
    public async Task The_cache_doesn_t_replace_a_secrets_file_that_is_missing()
    {
        await RunAsync(Deploy);
        await RunAsync(Publish);
        File.Delete(Folder["out/rocketmq/.env"]);
        var said = await Pipeline.RunAsync(Folder[_output], Publish, [HomeSetting], builder => Compose(builder));
        Assert.Contains(said, static line => line.Contains(".env lacks ROCKETMQ_", StringComparison.Ordinal));
        Assert.False(File.Exists(Folder["out/rocketmq/.env"]));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_stream_of_the_AppHost_is_the_users_choice(bool isDeployed)
    {
        await RunAsync(Publish);
        if (isDeployed) await RunAsync(Deploy);
        var json = Encoding.UTF8.GetBytes("""{ "Parameters": { "rocketmq-service-shop-secret": "givenByVault1" } }""");
        _shape = cluster => cluster.ApplicationBuilder.Configuration.AddJsonStream(new MemoryStream(json));
        await RunAsync(Publish);
        Assert.Equal("givenByVault1", PublishedSecret());
    }

    [Fact]
    public async Task Addresses_follow_the_cluster_and_the_user()
    {
        Assert.Equal("namesrv-1:9876;namesrv-2:9877", (await RunAsync(Deploy))["NAMESERVERS"]);
        _shape = static cluster => cluster.WithNameServers(3);
        Assert.Equal("namesrv-1:9876;namesrv-2:9877;namesrv-3:9878", (await RunAsync(Deploy))["NAMESERVERS"]);

        var onHosts = await RunAsync(Deploy, "--hosts", "192.0.2.1,192.0.2.2,192.0.2.3");
        Assert.Equal(("192.0.2.1", "192.0.2.1:8081;192.0.2.2:8081"), (onHosts["HOST"], onHosts["PROXYENDPOINT"]));

        var given = await RunAsync(Deploy, NameServers + "192.0.2.9:9000");
        Assert.Equal(("192.0.2.9:9000", "192.0.2.9", "9000"), (given["NAMESERVERS"], given["HOST"], given["PORT"]));
        Assert.Equal("", given["PROXYENDPOINT"]);
    }

    [Fact]
    public async Task Name_servers_without_a_default_are_remembered_until_the_user_gives_others()
    {
        _environment = static () => new AzureContainerAppEnvironmentResource();
        await RunAsync(Deploy, NameServers + "192.0.2.8:9876");
        Assert.Equal("192.0.2.8:9876", (await RunAsync(Deploy))["NAMESERVERS"]);

        var given = await RunAsync(Deploy, NameServers + "192.0.2.9:9876");
        Assert.Equal(("192.0.2.9:9876", "192.0.2.9"), (given["NAMESERVERS"], given["HOST"]));
    }

    [Fact]
    public async Task A_service_gets_its_account_exactly_while_the_published_cluster_has_accounts()
    {
        string[] onHosts = ["--hosts", "192.0.2.1,192.0.2.2"];
        _callsAuthentication = false;
        var first = await RunAsync(Publish, onHosts);
        Assert.Equal(("service-shop", PublishedSecret()), (first["ACCESSKEY"], first["SECRETKEY"]));
        Assert.Equal(first, await RunAsync(Deploy, onHosts));

        _callsAuthentication = true;
        Assert.DoesNotContain("ACCESSKEY", (await RunAsync(Publish, [.. onHosts, "--accounts=false"])).Keys);
    }

    private string HomeSetting => "--ASPIRE_HOME=" + Folder[_home];

    private string PublishedSecret() => SecretsFile.Read(Folder["out/rocketmq"])["ROCKETMQ_SERVICE_SHOP_SECRET"];

    /// <returns>The service's variables, without their prefix.</returns>
    private async Task<Dictionary<string, string>> RunAsync(string step, params string[] args)
    {
        const string Prefix = "ROCKETMQ_";
        IResourceBuilder<ExecutableResource> shop = null!;
        string[] settings = [HomeSetting, "--ASPIRE_INTERACTIVITY_ENABLED=false", .. args];
        var said = await Pipeline.RunAsync(Folder[_output], step, settings, builder => shop = Compose(builder));
        Assert.DoesNotContain(said, static line => line.StartsWith("Error: ", StringComparison.Ordinal));
        return TestModel.VariablesOf(shop).Where(static line => line.StartsWith(Prefix, StringComparison.Ordinal))
            .Select(static line => line[Prefix.Length..].Split('=', 2)).ToDictionary(static pair => pair[0], static pair => pair[1]);
    }

    private IResourceBuilder<ExecutableResource> Compose(IDistributedApplicationBuilder builder)
    {
        builder.AddResource(_environment());
        var cluster = builder.AddRocketMQ("rocketmq");
        if (_callsAuthentication) cluster.WithAuthentication();
        _shape(cluster);
        return builder.AddExecutable("shop", "shop", ".").WithReference(cluster);
    }
}
