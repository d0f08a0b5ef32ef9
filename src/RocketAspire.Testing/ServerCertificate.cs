using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Testing;

/// <summary>A certificate of the test server's own, in files: nodes show it, and clients can check it.</summary>
internal sealed class ServerCertificate(string path, string keyPath)
{
    /// <summary>PEM, without the key.</summary>
    public string Path { get; } = path;

    /// <summary>Of all nodes, towards clients and each other.</summary>
    public TlsSettings Settings { get; } = new()
    {
        Mode = TlsMode.Enforcing,
        UseTls = true,
        TestMode = false,
        Server = new TlsIdentity(path, keyPath, null, Authenticate: false, null),
        Client = new TlsIdentity(null, null, null, Authenticate: true, path),
    };

    public static ServerCertificate Create(string folder)
    {
        // Made within a millisecond, where a key for RSA takes a hundred.
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=RocketMQTestServer", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName("localhost");
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        var now = DateTimeOffset.UtcNow;
        using var certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddYears(1));
        var path = System.IO.Path.Combine(folder, "server.pem");
        var keyPath = System.IO.Path.Combine(folder, "server.key.pem");
        File.WriteAllText(path, certificate.ExportCertificatePem());
        File.WriteAllText(keyPath, key.ExportPkcs8PrivateKeyPem());
        return new ServerCertificate(path, keyPath);
    }
}
