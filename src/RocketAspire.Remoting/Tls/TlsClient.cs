using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using RocketAspire.Protocol.Config;
using RocketAspire.Remoting.Tls;

namespace RocketAspire.Client;

/// <summary>TLS of a node, or a client, towards others.</summary>
public sealed class TlsClient
{
    private readonly SslStreamCertificateContext? _certificate;
    private readonly X509Certificate2Collection? _roots;
    private readonly TlsIdentity _identity;
    private readonly bool _checksName;
    private readonly bool _isExact;

    private TlsClient(TlsIdentity identity, bool checksName = false, bool isExact = false)
    {
        (_identity, _checksName, _isExact) = (identity, checksName, isExact);
        _certificate = TlsCertificates.Load(identity);
        _roots = identity.Authenticate ? TlsCertificates.LoadRoots(identity.TrustCertPath) : null;
    }

    /// <summary>Accepts every certificate: the traffic is encrypted, but the server isn't authenticated.</summary>
    public static TlsClient TrustingAll { get; } = new(new TlsIdentity(null, null, null, Authenticate: false, null));

    /// <summary>Accepts a server whose certificate chains to a known root, whatever host it names.</summary>
    /// <param name="trustCertPath">A PEM file with roots that sign only for this cluster; null: the system's roots.</param>
    /// <exception cref="InvalidDataException">The file can't be used; one line that names it.</exception>
    public static TlsClient CheckingRoots(string? trustCertPath) => new(new(null, null, null, Authenticate: true, trustCertPath));

    /// <summary>Accepts a server whose certificate chains to a known root and names the host or IP address of the connection.</summary>
    /// <param name="trustCertPath">A PEM file with the roots; null: the system's roots.</param>
    /// <exception cref="InvalidDataException">The file can't be used; one line that names it.</exception>
    public static TlsClient CheckingName(string? trustCertPath) =>
        new(new(null, null, null, Authenticate: true, trustCertPath), checksName: true);

    /// <summary>Accepts only a server with exactly this certificate. Its names and its issuer are not checked.</summary>
    /// <param name="certPath">A PEM file whose first certificate is the server's.</param>
    /// <exception cref="InvalidDataException">The file can't be used; one line that names it.</exception>
    internal static TlsClient CheckingExactly(string certPath)
    {
        ArgumentException.ThrowIfNullOrEmpty(certPath);
        return new(new(null, null, null, Authenticate: true, certPath), isExact: true);
    }

    /// <summary>Null when the settings say plain.</summary>
    /// <exception cref="InvalidDataException">A certificate can't be used; one line that names the file.</exception>
    internal static TlsClient? Create(TlsSettings settings) =>
        !settings.UseTls ? null
        : settings.TestMode ? TrustingAll
        : new TlsClient(settings.Client);

    /// <summary>Returns a client that also presents this certificate, for servers that demand one.</summary>
    /// <param name="certPath">A PEM file with the certificate and its chain.</param>
    /// <param name="keyPath">A PEM file with the unencrypted private key.</param>
    /// <exception cref="InvalidDataException">A file can't be used; one line that names it.</exception>
    public TlsClient WithCertificate(string certPath, string keyPath)
    {
        ArgumentException.ThrowIfNullOrEmpty(certPath);
        ArgumentException.ThrowIfNullOrEmpty(keyPath);
        return new(_identity with { CertPath = certPath, KeyPath = keyPath }, _checksName, _isExact);
    }

    internal async ValueTask<Stream> ConnectAsync(Stream stream, string host, CancellationToken cancellationToken)
    {
        var secured = new SslStream(stream, leaveInnerStreamOpen: false);
        try
        {
            await secured
                .AuthenticateAsClientAsync(
                    new SslClientAuthenticationOptions
                    {
                        TargetHost = host,
                        ClientCertificateContext = _certificate,
                        RemoteCertificateValidationCallback = (_, shown, chain, errors) => Accepts(host, shown, chain, errors),
                    },
                    cancellationToken
                )
                .ConfigureAwait(false);
            return secured;
        }
        catch
        {
            await secured.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <exception cref="AuthenticationException">The certificate is refused. The handshake's own exception wouldn't say why.</exception>
    private bool Accepts(string host, X509Certificate? shown, X509Chain? chain, SslPolicyErrors errors)
    {
        if (!_identity.Authenticate) return true;
        if (shown is null) return false;
        if (_isExact)
        {
            if (_roots![0].RawDataMemory.Span.SequenceEqual(shown.GetRawCertData())) return true;
            throw new AuthenticationException($"the certificate {shown.Subject} is not the one in {_identity.TrustCertPath}");
        }

        if (!TlsCertificates.IsTrusted(shown, chain, errors, _roots))
            throw new AuthenticationException($"the certificate {shown.Subject} has no trusted root, or is out of date");
        var isNameWrong = _checksName && errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch);
        if (!isNameWrong) return true;
        throw new AuthenticationException($"the certificate {shown.Subject} doesn't name {host}: add it as an alternative name. "
            + "If the node's address changes, trust a root that signs only for this cluster, and set TlsCheckName to false");
    }
}
