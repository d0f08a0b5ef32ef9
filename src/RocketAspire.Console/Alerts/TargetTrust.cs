using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using RocketAspire.Console.Settings;

namespace RocketAspire.Console.Alerts;

/// <summary>Checks the certificate of a target during one send: this machine trusts it, or it has the target's fingerprint.</summary>
internal sealed class TargetTrust(string? fingerprint)
{
    /// <summary>Why a certificate was refused, and what to do; null when none was.</summary>
    public string? Refusal { get; private set; }

    public bool Accepts(object sender, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        if (errors == SslPolicyErrors.None) return true;
        if (certificate is null) return false;
        var seen = certificate.GetCertHashString(HashAlgorithmName.SHA256);
        if (seen.Equals(SettingsValidation.Digits(fingerprint ?? ""), StringComparison.OrdinalIgnoreCase)) return true;
        var reasons = (chain?.ChainStatus ?? []).Select(static status => status.StatusInformation.Trim()).ToList();
        if (errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch)) reasons.Add("it is for another host name");
        if (!string.IsNullOrEmpty(fingerprint)) reasons.Add("it has another fingerprint than the target");
        Refusal = $"the server's certificate is not trusted ({string.Join("; ", reasons)}). Its SHA-256 fingerprint is {seen}; "
            + "if the server's administrator confirms it, enter it as the target's fingerprint";
        return false;
    }
}
