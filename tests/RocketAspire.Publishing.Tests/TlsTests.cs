using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using RocketAspire.Clusters.Topology;
using RocketAspire.Publishing.Tests.Renewal;
using RocketAspire.TestSupport;

namespace RocketAspire.Publishing.Tests;

/// <summary>The settings of TLS and the user's certificates reach each node in the form that Apache reads.</summary>
public sealed class TlsTests : FolderCase
{
    [Theory]
    [MemberData(nameof(Kinds))]
    public void Certificates_and_options_reach_the_nodes_and_git_ignores_the_key(string kind)
    {
        var publisher = new PlanPublisher(Folder["out"], kind);

        var summary = publisher.Publish(Enforcing("first", "first"));

        var files = Published.Files(Folder["out"]);
        var all = string.Concat(files.Select(static file => file.Text));
        Assert.Contains("-Dtls.server.mode=enforcing", all);
        Assert.Contains("tls.test.mode.enable=false", all);
        Assert.Contains("\"tlsCertPath\": \"/etc/rocketmq/tls/server.cert.pem\"", all);
        Assert.DoesNotContain("first.key", all);
        Assert.All(files.Where(static file => file.Text.Contains("PRIVATE KEY")),
            static key => Assert.EndsWith("tls/server.key.pem", key.Path));
        Assert.Contains("BEGIN PRIVATE KEY", all);
        Assert.Contains((".gitignore", "server.key.pem\n"), files);
        Assert.Contains("these links stay plain: replication to slaves, metrics", summary);
        Assert.Contains("must restart: namesrv-1", publisher.Publish(Enforcing("second", "second")));
    }

    [Fact]
    public void Git_ignores_the_only_copy_of_the_key_that_a_deployment_carries_to_its_volume()
    {
        new PlanPublisher(Folder["out"], "compose") { CarriesFiles = true }.Publish(Enforcing("first", "first"));

        var files = Published.Files(Folder["out"]);
        var key = Convert.ToBase64String(File.ReadAllBytes(Folder["out/tls/server.key.pem"]));
        Assert.Equal("carried/prepare.env", Assert.Single(files, file => file.Text.Contains(key)).Path);
        Assert.Contains((".gitignore", "server.key.pem\nprepare.env\n"), files);
        Assert.DoesNotContain("./", File.ReadAllText(Folder["out/docker-compose.yml"]));
    }

    [Fact]
    public void What_would_leave_a_node_unprotected_is_refused()
    {
        var publisher = new PlanPublisher(Directory.CreateDirectory(Folder["out"]).FullName, "compose");
        var plan = Enforcing("first", "first");

        Assert.Contains("is not the key", publisher.Refusal(Enforcing("first", "second")));
        Assert.Contains("there is no file",
            publisher.Refusal(plan with { Settings = plan.Settings.Add(new(null, "tls.server.keyPath", "none")) }));
        var trustsAll = plan with { Settings = plan.Settings.Add(new(null, "tls.server.need.client.auth", "require")) };
        Assert.Contains("also needs tls.server.authClient=true", publisher.Refusal(trustsAll));
        Assert.Contains("without the node", publisher.Refusal(plan with { Settings = [new("broker-a", "tls.server.mode", "enforcing")] }));
        Assert.Contains("can't speak TLS", publisher.Refusal(plan with { Groups = [new DLedgerGroup("raft", 3)] }, "image-tag=4.9.8"));
    }

    private ClusterPlan Enforcing(string certificate, string key)
    {
        Assert.SkipWhen(Wine.IsInUse, Wine.NoCertificates);
        foreach (var name in ((string[])[certificate, key]).Where(name => !File.Exists(Folder[name + ".key"])))
        {
            using var pair = ECDsa.Create(ECCurve.NamedCurves.nistP256);
            using var made = new CertificateRequest("CN=rocketmq", pair, HashAlgorithmName.SHA256)
                .CreateSelfSigned(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(1));
            File.WriteAllText(Folder[name + ".crt"], made.ExportCertificatePem());
            File.WriteAllText(Folder[name + ".key"], pair.ExportECPrivateKeyPem());
        }

        return PlanPublisher.Usual with
        {
            Settings =
            [
                new(null, "tls.server.mode", "enforcing"), new(null, "tls.server.certPath", Folder[certificate + ".crt"]),
                new(null, "tls.server.keyPath", Folder[key + ".key"]),
            ],
        };
    }
}
