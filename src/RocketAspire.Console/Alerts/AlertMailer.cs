using System.Net.Mail;
using MailKit;
using MailKit.Net.Smtp;
using MailKit.Security;
using MimeKit;
using RocketAspire.Console.Settings;

namespace RocketAspire.Console.Alerts;

/// <summary>Sends one mail to all receivers that the server accepts.</summary>
/// <remarks>
/// A mail counts as delivered when the server accepts one receiver, because another attempt would repeat it for the others. A receiver that
/// was refused only temporarily therefore misses this mail; the page and the log list it.
/// </remarks>
internal sealed class AlertMailer : MailKit.Net.Smtp.SmtpClient
{
    private readonly List<string> _refused = [];

    private string Refused => string.Join("; ", _refused);

    /// <returns>The receivers that the server refused, with its reasons; null when it took all.</returns>
    public static async Task<string?> SendAsync(AlertTarget target, AlertMessage message, TargetTrust trust, CancellationToken token)
    {
        using var mail = new MimeMessage();
        mail.From.Add((MailboxAddress)new MailAddress(target.From!));
        foreach (var receiver in SettingsValidation.Receivers(target)) mail.To.Add((MailboxAddress)new MailAddress(receiver));
        mail.Subject = message.Title;
        mail.Body = new TextPart("plain") { Text = message.Text };
        // As for HTTPS: the authorities of companies often publish no revocation list, and the check would fail without one.
        using var client = new AlertMailer { CheckCertificateRevocation = false, ServerCertificateValidationCallback = trust.Accepts };
        var server = new Uri(target.Url);
        var isEncrypted = server.Scheme == "smtps";
        // With a password or a fingerprint, a server that offers no TLS gets nothing.
        var security = isEncrypted ? SecureSocketOptions.SslOnConnect
            : string.IsNullOrEmpty(target.User) && string.IsNullOrEmpty(target.Fingerprint) ? SecureSocketOptions.StartTlsWhenAvailable
            : SecureSocketOptions.StartTls;
        var port = server.Port > 0 ? server.Port : isEncrypted ? 465 : 587;
        await client.ConnectAsync(server.Host, port, security, token).ConfigureAwait(false);
        if (!string.IsNullOrEmpty(target.User))
            await client.AuthenticateAsync(target.User, target.Secret ?? "", token).ConfigureAwait(false);
        await client.SendAsync(mail, token).ConfigureAwait(false);
        try
        {
            await client.DisconnectAsync(quit: true, token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException or ProtocolException or CommandException)
        {
            // The server has the mail, and another attempt would repeat it.
        }

        return client._refused.Count == 0 ? null : client.Refused;
    }

    protected override void OnRecipientNotAccepted(MimeMessage message, MailboxAddress mailbox, SmtpResponse response) =>
        _refused.Add($"{mailbox.Address}: {response.StatusCode:D} {response.Response}");

    protected override void OnNoRecipientsAccepted(MimeMessage message) =>
        throw new AlertNotSentException($"the mail server refused all receivers: {Refused}");
}
