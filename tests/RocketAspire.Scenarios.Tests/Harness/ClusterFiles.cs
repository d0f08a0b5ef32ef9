using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using RocketAspire.Client;
using RocketAspire.TestSupport;

namespace RocketAspire.Scenarios.Tests.Harness;

/// <summary>The ports and settings files of a cluster that the tests start. Apache's nodes and the engine's read the same files.</summary>
internal sealed class ClusterFiles : IDisposable
{
    private readonly TemporaryFolder _folder;
    private readonly bool _isBefore5;

    /// <param name="isBefore5">The brokers have the accounts of ACL 1.0 instead of the users of ACL 2.0.</param>
    public ClusterFiles(Setup setup, bool isBefore5)
    {
        Assert.SkipWhen(Wine.IsInUse, Wine.NoCertificates);
        _folder = new();
        Setup = setup;
        _isBefore5 = isBefore5;
        Account = setup == Setup.Switched ? new AclCredentials("scenario-admin", Guid.NewGuid().ToString("N")) : null;
        using var key = RSA.Create(2048);
        var request = new CertificateRequest("CN=scenarios", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        File.WriteAllText(Certificate, certificate.ExportCertificatePem());
        File.WriteAllText(Key, key.ExportPkcs8PrivateKeyPem());
    }

    public Setup Setup { get; }

    /// <summary>The administrator; null: the brokers ask for no account.</summary>
    public AclCredentials? Account { get; }

    public int NameServerPort { get; } = FreePorts.Next();

    public string NameServer => $"127.0.0.1:{NameServerPort}";

    public string Folder => _folder.Path;

    public string[] NameServerSettings => [$"listenPort={NameServerPort}", "bindAddress=127.0.0.1"];

    public string[] Brokers => Setup == Setup.Defaults ? ["broker-a", "broker-b"] : ["broker-a"];

    public string Certificate => Home("tls") + "/server.pem";

    public string Key => Home("tls") + "/server.key";

    /// <summary>
    /// Creates a node's folder with its <c>conf</c>. The path has forward slashes, because settings files escape the others.
    /// </summary>
    public string Home(string node) => Directory.CreateDirectory(Path.Combine(_folder[node], "conf")).Parent!.FullName.Replace('\\', '/');

    /// <summary>The lines of a broker's file, with a new port.</summary>
    public string[] BrokerSettings(string name, string[] more)
    {
        var (home, port) = (Home(name), FreePorts.Next());
        return
        [
            $"brokerName={name}", "brokerIP1=127.0.0.1", "brokerIP2=127.0.0.1", "bindAddress=127.0.0.1", $"listenPort={port}",
            $"haListenPort={port + 1}", $"namesrvAddr={NameServer}", $"rocketmqHome={home}", $"storePathRootDir={home}/store",

            // Sizes.
            "mappedFileSizeCommitLog=16777216", "mappedFileSizeConsumeQueue=200000", "maxHashSlotNum=1000", "maxIndexNum=40000",

            // Times. A first retry has level 3, and a half message is checked for 100 s, or for 6 s where a scenario waits for that.
            "messageDelayLevel=" + string.Join(' ', Enumerable.Range(1, 18).Select(static level => $"{level}s")),
            "transactionTimeOut=1000", "transactionCheckInterval=500", $"transactionCheckMax={(Account is null ? 200 : 12)}",
            .. Switches(home),
            .. more,
        ];
    }

    /// <summary>Waits for the brokers, and returns the cluster as its clients see it.</summary>
    public Task<Cluster> InspectAsync(CancellationToken cancellationToken) =>
        new Cluster
        {
            Options = new() { NameServers = [NameServer], RequestTimeout = Cluster.RequestTimeout, Credentials = Account },
            Certificate = Certificate,
        }.InspectAsync(Brokers.Length, cancellationToken);

    public void Dispose() => _folder.Dispose();

    private string[] Switches(string home)
    {
        if (Account is not { } admin) return [];
        string[] features = ["enablePropertyFilter=true", "traceTopicEnable=true"];
        if (_isBefore5)
        {
            File.WriteAllText(
                $"{home}/conf/plain_acl.yml",
                $"accounts:\n- accessKey: {admin.AccessKey}\n  secretKey: '{admin.SecretKey}'\n  admin: true\n");
            return [.. features, "aclEnable=true"];
        }

        return
        [
            .. features, "recallMessageEnable=true", "authenticationEnabled=true", "authorizationEnabled=true",
            $$"""initAuthenticationUser={"username":"{{admin.AccessKey}}","password":"{{admin.SecretKey}}"}""",
            $$"""innerClientAuthenticationCredentials={"accessKey":"{{admin.AccessKey}}","secretKey":"{{admin.SecretKey}}"}""",
        ];
    }
}
