using System.Security.Authentication;
using RocketAspire.Client;
using RocketAspire.Console.Settings;
using RocketAspire.Protocol.Input;

namespace RocketAspire.Console.Alerts;

public sealed class AlertNotSentException(string reason, Exception? inner = null) : RocketMQException(reason, inner)
{
    public override bool IsTransient => true;
}

/// <summary>Sends notifications to targets. Thread-safe.</summary>
/// <remarks>Pages never show a secret or a target's full address.</remarks>
public sealed class AlertSender(TimeProvider time, ILogger<AlertSender> logger)
{
    private const int MaxAnswerBytes = 64 * 1024;
    private const int MaxReasonLength = 500;

    /// <summary>Shorter parts of an address are words such as "send", and no secrets.</summary>
    private const int MinSecretLength = 6;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <returns>The receivers of a mail that the server refused while it took others, with its reasons; null when there are none.</returns>
    /// <exception cref="AlertNotSentException">The target doesn't answer or refuses. The message has no secret of the target.</exception>
    public async Task<string?> SendAsync(AlertTarget target, AlertMessage message, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Timeout);
        var trust = new TargetTrust(target.Fingerprint);
        try
        {
            if (target.Kind != AlertTargetKind.Mail)
            {
                await PostAsync(target, message, trust, limit.Token).ConfigureAwait(false);
                return null;
            }

            if (await AlertMailer.SendAsync(target, message, trust, limit.Token).ConfigureAwait(false) is not { } refused) return null;
            refused = Shown(refused, target);
            Log.AlertPartlySent(logger, target.Name, refused);
            return refused;
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            var reason = trust.Refusal ?? Shown(ReasonOf(e), target);
            Log.AlertNotSent(logger, target.Name, reason);
            throw new AlertNotSentException(reason, e);
        }
    }

    private static string ReasonOf(Exception e) => e switch
    {
        OperationCanceledException => $"no answer within {Timeout.TotalSeconds:0} s",
        // The outer message only says that the request failed.
        HttpRequestException { InnerException: AuthenticationException or IOException } => e.InnerException.Message,
        _ => e.Message,
    };

    /// <summary>Readers see the reason, and a server may repeat the address or the secret in it.</summary>
    private static string Shown(string reason, AlertTarget target)
    {
        var parts = Uri.TryCreate(target.Url, UriKind.Absolute, out var url)
            ? url.Query.Split('&').Select(static pair => pair[(pair.IndexOf('=', StringComparison.Ordinal) + 1)..]).Append(url.Segments[^1])
            : [];
        foreach (var secret in parts.Append(target.Secret ?? "").Where(static part => part.Length >= MinSecretLength))
            reason = reason.Replace(secret, "…", StringComparison.Ordinal);
        return (reason.Length > MaxReasonLength ? reason[..MaxReasonLength] + "…" : reason).ReplaceLineEndings(" ");
    }

    private async Task PostAsync(AlertTarget target, AlertMessage message, TargetTrust trust, CancellationToken cancellationToken)
    {
        // A redirect would carry the message, and its signature, to an address that no administrator has entered.
        using var http = new HttpClient(
            new SocketsHttpHandler { AllowAutoRedirect = false, SslOptions = { RemoteCertificateValidationCallback = trust.Accepts } });
        using var request = AlertBodies.Create(target, message, time.GetUtcNow());
        using var answer = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken).ConfigureAwait(false);
        // The status of a webhook says all, so no body makes a delivered message count as failed.
        var refusal = target.Kind == AlertTargetKind.Webhook
            ? null
            : AlertBodies.Refusal(await ReadAsync(answer, cancellationToken).ConfigureAwait(false));
        if (!answer.IsSuccessStatusCode)
            throw new AlertNotSentException($"HTTP {answer.StatusCode:D} {answer.ReasonPhrase}{(refusal is null ? "" : $": {refusal}")}");
        if (refusal is not null) throw new AlertNotSentException(refusal);
    }

    /// <summary>JSON is UTF-8. Servers name charsets that are wrong or that .NET doesn't know.</summary>
    private static async Task<string> ReadAsync(HttpResponseMessage answer, CancellationToken cancellationToken)
    {
        var body = await answer.Content.ReadAsStreamAsync(cancellationToken).ConfigureAwait(false);
        var bytes = new byte[MaxAnswerBytes];
        var length = await body.ReadAtLeastAsync(bytes, bytes.Length, throwOnEndOfStream: false, cancellationToken).ConfigureAwait(false);
        return WrittenText.Decode(bytes.AsSpan(0, length)).Text;
    }
}
