using System.Reflection;
using System.Text.RegularExpressions;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Packages;

namespace RocketAspire.AppHost.Long.Tests.Packages;

/// <summary>
/// An AppHost with the manual's snippets and Aspire's packages for Docker and Kubernetes, which no project of the repository references.
/// Scripts stand in for docker, kubectl and helm, so the tests check the files and the order of commands, and reach no real target.
/// </summary>
public sealed class AspireEnvironmentsTests : TemporaryFolderCase
{
    private const string Snippets = "tests/RocketAspire.Docs.Tests/ProductionSnippets.cs";

    private const string Program = """
        using RocketAspire.Docs.Tests;

        var builder = DistributedApplication.CreateBuilder(args);
        var rocketmq = builder.AddRocketMQ("rocketmq");
        var orders = rocketmq.AddTopic("orders");
        builder.AddContainer("api", "example.com/api").WithHttpEndpoint(targetPort: 8080).WithReference(orders).WaitFor(rocketmq);
        if (builder.Configuration["Snippet"] == "docker") ProductionSnippets.OnDocker(builder, rocketmq);
        else ProductionSnippets.OnKubernetes(builder, rocketmq);
        builder.Build().Run();

        namespace Projects
        {
            // Another snippet of that file names this project.
            internal sealed class Shop : IProjectMetadata
            {
                public string ProjectPath => "Shop.csproj";
            }
        }
        """;

    /// <summary>Notes each call, and answers as an empty target. Its set-up leaves old rights, so a second one must follow.</summary>
    private const string StandIn = """
        #!/bin/sh
        call="${0##*/} $*"
        echo "$call" >>"$CALLS"
        case $call in
          'helm version'*) echo v4.2.0 ;;
          kubectl*' -o json') echo '{"items":[]}' ;;
          *'compose'*' run '*SETUP_KEEPS_RIGHTS* | kubectl*' logs '*) echo 'old rights stay' ;;
        esac
        """;

    [Fact(Explicit = true)]
    public async Task The_snippets_of_the_manual_publish_and_deploy_with_the_environments_of_Aspire()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "shell scripts stand in for docker, kubectl and helm");
        foreach (var name in (string[])["docker", "kubectl", "helm"]) Folder.WriteProgram("programs/" + name, StandIn + "\n");
        await BuildAsync();

        await PublishForDockerAsync();
        await DeployToDockerAsync();
        await PublishForKubernetesAsync();
        await DeployToKubernetesAsync();
    }

    /// <summary>Each pattern must match a call after the one that the pattern before it has matched.</summary>
    private static void AssertInOrder(string[] calls, params string[] patterns)
    {
        var next = 0;
        foreach (var pattern in patterns)
        {
            var found = Array.FindIndex(calls, next, call => Regex.IsMatch(call, pattern));
            Assert.True(found >= 0, $"no call from number {next + 1} on matches '{pattern}':\n{string.Join('\n', calls)}");
            next = found + 1;
        }
    }

    private async Task PublishForDockerAsync()
    {
        await RunAsync("docker", "publish");

        Assert.True(File.Exists(Folder["docker/rocketmq/docker-compose.yml"]));
        var services = File.ReadAllText(Folder["docker/docker-compose.yaml"]);
        Assert.Contains("5080:8080", services, StringComparison.Ordinal);
        Assert.Contains("unless-stopped", services, StringComparison.Ordinal);
        Assert.Contains("${ROCKETMQ_NAME_SERVERS}", services, StringComparison.Ordinal);
        Assert.Contains("- rocketmq_default", services, StringComparison.Ordinal);
    }

    private async Task DeployToDockerAsync()
    {
        var calls = await RunAsync("docker", "deploy");

        // The check must look into the project in which Aspire then starts the services.
        var project = Regex.Match(string.Join('\n', calls), @"com\.docker\.compose\.project=(aspire-\S+)").Groups[1].Value;
        Assert.StartsWith("aspire-env-", project, StringComparison.Ordinal);
        AssertInOrder(
            calls,
            "^docker compose -p rocketmq .* up --detach --wait ",
            "^docker compose -p rocketmq .* -e SETUP_KEEPS_RIGHTS=yes -T setup$",
            $"^docker compose .*--project-name {project} .*up ",
            "^docker compose -p rocketmq .*-deployment-setup -T setup$");

        Assert.Contains("- rocketmq_default", File.ReadAllText(Folder["docker/docker-compose.yaml"]), StringComparison.Ordinal);
        var variables = File.ReadAllText(Folder["docker/.env.Production"]);
        Assert.Contains("namesrv-1:9876", variables, StringComparison.Ordinal);
        Assert.Contains(SecretOfApi("docker/rocketmq/.env"), variables, StringComparison.Ordinal);
    }

    private async Task PublishForKubernetesAsync()
    {
        await RunAsync("kubernetes", "publish");

        Assert.True(File.Exists(Folder["kubernetes/rocketmq/kustomization.yaml"]));
        Assert.True(File.Exists(Folder["kubernetes/Chart.yaml"]));
        Assert.Contains("/rocketmq/", File.ReadAllLines(Folder["kubernetes/.helmignore"]));
    }

    private async Task DeployToKubernetesAsync()
    {
        var calls = await RunAsync("kubernetes", "deploy");

        // The cluster must admit the namespace into which Helm then installs the services.
        AssertInOrder(
            calls,
            "^kubectl -n rocketmq apply ",
            "^kubectl -n rocketmq create -f ",
            "^kubectl label --overwrite namespace shop-production ",
            "^helm upgrade --install production .*--namespace shop-production",
            "^kubectl -n rocketmq create -f ");

        var files = Directory.GetFiles(Folder["kubernetes"], "values*.yaml");
        var values = string.Concat(files.Select(File.ReadAllText));
        Assert.Contains("namesrv-0.namesrv.rocketmq:9876", values, StringComparison.Ordinal);
        Assert.Contains(SecretOfApi("kubernetes/rocketmq/secrets.env"), values, StringComparison.Ordinal);
    }

    private string SecretOfApi(string file)
    {
        const string Variable = "ROCKETMQ_SERVICE_API_SECRET=";
        var line = Assert.Single(File.ReadAllLines(Folder[file]), static one => one.StartsWith(Variable, StringComparison.Ordinal));
        return line[Variable.Length..];
    }

    private async Task BuildAsync()
    {
        var built = typeof(DistributedApplication).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!;
        var aspire = built.InformationalVersion.Split('+')[0];
        await Feed.FillAsync(Folder, [.. Feed.Client, "RocketAspire.Clusters", "RocketAspire.Hosting"]);
        new OutsideProject("host/Host.csproj", "RocketAspire.Hosting")
        {
            Sdk = $"Aspire.AppHost.Sdk/{aspire}",
            More = $"""
                <PropertyGroup><DefineConstants>$(DefineConstants);ASPIRE_ENVIRONMENTS</DefineConstants></PropertyGroup>
                <ItemGroup>
                  <Compile Include="{Path.Combine(Checkout.Root, Snippets)}" />
                  <PackageReference Include="Aspire.Hosting.Docker" Version="[{aspire}]" />
                  <!-- Each release of Aspire has this package as a preview, with the number of its build. -->
                  <PackageReference Include="Aspire.Hosting.Kubernetes" Version="{aspire}-*" />
                </ItemGroup>
                """,
            UsesMachineSources = true,
        }.Write(Folder, Program, "AppHost.cs");

        await Programs.RunAsync(
            Folder["host"], null, "dotnet", "build", "-v", "q", "--nologo", "-p:RocketAspirePrecompile=false").SucceededAsync();
    }

    /// <summary>Runs a step as Aspire's command line tool does. Each snippet has an output folder and a cache of its own.</summary>
    /// <returns>The calls of docker, kubectl and helm.</returns>
    private async Task<string[]> RunAsync(string snippet, string step)
    {
        var calls = Folder["calls.txt"];
        File.WriteAllText(calls, "");
        var environment = new Dictionary<string, string>
        {
            ["PATH"] = Folder["programs"] + Path.PathSeparator + Environment.GetEnvironmentVariable("PATH"),
            ["CALLS"] = calls,
            ["ASPIRE_HOME"] = Folder[snippet + "-home"],
            ["ASPIRE_CONTAINER_RUNTIME"] = "docker",
            ["ASPIRE_INTERACTIVITY_ENABLED"] = "false",
        };
        string[] args =
        [
            Folder["host/bin/Debug/net10.0/Host.dll"], "--operation", "publish", "--step", step, "--output-path", Folder[snippet],
            "--environment", "Production", "--Snippet", snippet,
        ];

        var output = await Programs.RunAsync(Folder["host"], environment, "dotnet", args).SucceededAsync();
        Assert.DoesNotContain("fail:", output, StringComparison.Ordinal);
        return File.ReadAllLines(calls);
    }
}
