using System.Text.RegularExpressions;

namespace RocketAspire.Hosting.Tests.Publishing;

/// <summary>A runner deploys from a new checkout each time, and deletes it afterwards.</summary>
public sealed class DeployCheckoutTests : ComposeDeployCase
{
    private string ComposeFile => File.ReadAllText(Path.Combine(Deployment.ClusterFolder, "docker-compose.yml"));

    [Fact]
    public async Task A_folder_mounts_its_files_until_it_is_deployed_and_never_afterwards()
    {
        await Deployment.RunAsync("publish");
        Assert.Contains("./conf/", ComposeFile, StringComparison.Ordinal);
        await Deployment.DeploysAsync();
        Assert.DoesNotContain("./", ComposeFile, StringComparison.Ordinal);

        var files = Files();
        await Deployment.RunAsync("publish");
        Assert.Equal(files, Files());
    }

    [Fact]
    public async Task Released_nodes_cause_a_warning_while_their_folder_exists_and_need_a_restart_when_it_is_gone()
    {
        await DeployAsReleasedAsync();
        var (first, nodes) = (Deployment.ClusterFolder, Docker.Containers.ToList());
        CheckOut("second", hasSecrets: false);

        Assert.Matches(
            $"^Warning: broker-a, namesrv-1 .* {Regex.Escape(first)}; .* rocketmq restart .*second", await Deployment.RunAsync());
        Assert.Equal(TestDeployment.Services, Deployment.Calls[^1]);
        Assert.Equal(nodes, Docker.Containers);

        // Docker creates folders in the place of missing files.
        Directory.Delete(first, recursive: true);
        Directory.CreateDirectory(Path.Combine(first, "run-node.sh"));
        await Deployment.RefusesAsync("which this machine doesn't have, so no service was deployed; run rocketmq restart ");
        Docker.Start(Deployment.ClusterFolder);
        await Deployment.DeploysAsync();
    }

    [Theory]
    [InlineData("5.5.0", "nodes")]
    [InlineData("4.9.8", "service_shop")]
    public async Task A_mistyped_secret_that_nodes_read_is_named_and_the_advice_changes_it(string release, string account)
    {
        Deployment.Shape = cluster => cluster.WithRelease(release).WithAuthentication();
        await Deployment.DeploysAsync();
        string[] present = [.. Docker.Secrets.Select(static pair => $"--Parameters:{pair.Key}={pair.Value}")];
        string[] changed = [.. present, $"--Parameters:rocketmq_{account}_secret=anotherSecret1"];
        CheckOut("runner", hasSecrets: false);

        await Deployment.RefusesAsync($"set Parameters__rocketmq_{account}_secret to the value that the nodes have", changed);
        await Deployment.DeploysAsync(present);
        await Deployment.RefusesAsync("must restart for this publish", changed);
        Docker.Start(Deployment.ClusterFolder);
        await Deployment.DeploysAsync(changed);
        Assert.Contains("anotherSecret1", Docker.Secrets.Values);
    }
}
