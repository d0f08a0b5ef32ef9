using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using RocketAspire.Console.Settings;

namespace RocketAspire.Console.Alerts;

internal static class AlertBodies
{
    /// <summary>Signs the body of a webhook's request: <c>sha256=</c> and the hexadecimal HMAC with the target's secret.</summary>
    public const string SignatureHeader = "X-RocketAspire-Signature";

    public static HttpRequestMessage Create(AlertTarget target, AlertMessage message, DateTimeOffset now) => target.Kind switch
    {
        AlertTargetKind.DingTalk => DingTalk(target, message, now),
        AlertTargetKind.WeCom => Post(target.Url, new ChatBody("text", new(message.Text))),
        AlertTargetKind.Feishu => Feishu(target, message, now),
        _ => Webhook(target, message),
    };

    /// <summary>
    /// Reads whether a chat robot accepted the message: they answer most errors with status 200. DingTalk and WeCom have the field errcode,
    /// Feishu has code, and StatusCode in older versions.
    /// </summary>
    /// <returns>Null when it did; else the robot's reason.</returns>
    public static string? Refusal(string answer)
    {
        try
        {
            var read = JsonSerializer.Deserialize(answer, AlertBodiesJson.Default.ChatAnswer);
            if ((read?.ErrCode ?? read?.Code ?? read?.StatusCode) is not { } code) return "the answer has no result code";
            return code == 0 ? null : $"{code} {read!.ErrMsg ?? read.Msg ?? read.StatusMessage}";
        }
        catch (JsonException)
        {
            return "the answer is no JSON object of a chat robot";
        }
    }

    /// <summary>
    /// The signature is a part of the address: the time in ms, and the HMAC of time, line feed and secret with the secret as key.
    /// Source: DingTalk's documentation of custom robots, chapter on security settings.
    /// </summary>
    private static HttpRequestMessage DingTalk(AlertTarget target, AlertMessage message, DateTimeOffset now)
    {
        var url = target.Url;
        if (!string.IsNullOrEmpty(target.Secret))
        {
            var time = now.ToUnixTimeMilliseconds().ToString(CultureInfo.InvariantCulture);
            var sign = Hmac(target.Secret, $"{time}\n{target.Secret}");
            url += $"{(url.Contains('?', StringComparison.Ordinal) ? '&' : '?')}timestamp={time}&sign={Uri.EscapeDataString(sign)}";
        }

        return Post(url, new ChatBody("text", new(message.Text)));
    }

    /// <summary>
    /// The signature is a part of the body: the time in seconds, and the HMAC of nothing with time, line feed and secret as key. Source:
    /// Feishu's documentation of custom bots, chapter on signature verification.
    /// </summary>
    private static HttpRequestMessage Feishu(AlertTarget target, AlertMessage message, DateTimeOffset now)
    {
        var time = string.IsNullOrEmpty(target.Secret) ? null : now.ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture);
        var sign = time is null ? null : Hmac($"{time}\n{target.Secret}", "");
        var body = new FeishuBody(time, sign, "text", new(message.Text));

        return Post(target.Url, JsonSerializer.SerializeToUtf8Bytes(body, AlertBodiesJson.Default.FeishuBody));
    }

    private static HttpRequestMessage Webhook(AlertTarget target, AlertMessage message)
    {
        var problems = message.Reports.Select(report => new WebhookProblem
        {
            State = report.Until is null ? "started" : "ended",
            Cluster = report.Cluster,
            Kind = report.Problem.Kind,
            Subject = report.Problem.Subject,
            Text = report.Problem.Text,
            Values = AlertMessage.Values(report.Problem, static text => text),
            Since = report.Since,
            Until = report.Until,
            Url = message.Links.PageOf(report),
        });
        var body = new WebhookBody(message.Title, message.Text, [.. problems]);
        var bytes = JsonSerializer.SerializeToUtf8Bytes(body, AlertBodiesJson.Default.WebhookBody);
        var request = Post(target.Url, bytes);
        if (!string.IsNullOrEmpty(target.Secret))
        {
            request.Headers.Add(
                SignatureHeader,
                "sha256=" + Convert.ToHexStringLower(HMACSHA256.HashData(Encoding.UTF8.GetBytes(target.Secret), bytes))
            );
        }
        return request;
    }

    private static string Hmac(string key, string text) =>
        Convert.ToBase64String(HMACSHA256.HashData(Encoding.UTF8.GetBytes(key), Encoding.UTF8.GetBytes(text)));

    private static HttpRequestMessage Post(string url, ChatBody body) =>
        Post(url, JsonSerializer.SerializeToUtf8Bytes(body, AlertBodiesJson.Default.ChatBody));

    private static HttpRequestMessage Post(string url, byte[] json) =>
        new(HttpMethod.Post, url) { Content = new ByteArrayContent(json) { Headers = { ContentType = new("application/json", "utf-8") } } };
}

internal sealed record ChatText(string Content);

/// <summary>A text message of DingTalk and WeCom.</summary>
internal sealed record ChatBody([property: JsonPropertyName("msgtype")] string MsgType, ChatText Text);

internal sealed record FeishuText(string Text);

internal sealed record FeishuBody(
    string? Timestamp, string? Sign, [property: JsonPropertyName("msg_type")] string MsgType, FeishuText Content);

[JsonNumberHandling(JsonNumberHandling.AllowReadingFromString)]
internal sealed record ChatAnswer(
    [property: JsonPropertyName("errcode")] int? ErrCode,
    [property: JsonPropertyName("errmsg")] string? ErrMsg,
    int? Code,
    string? Msg,
    [property: JsonPropertyName("StatusCode")] int? StatusCode,
    [property: JsonPropertyName("StatusMessage")] string? StatusMessage);

internal sealed record WebhookBody(string Title, string Text, IReadOnlyList<WebhookProblem> Problems);

internal sealed record WebhookProblem
{
    /// <summary><c>started</c> or <c>ended</c>.</summary>
    public string State { get; set; } = "";

    public string Cluster { get; set; } = "";

    public ProblemKind Kind { get; set; }

    public string Subject { get; set; } = "";

    public string Text { get; set; } = "";

    public string Values { get; set; } = "";

    public DateTimeOffset Since { get; set; }

    public DateTimeOffset? Until { get; set; }

    /// <summary>The page of the console that shows the subject.</summary>
    public string Url { get; set; } = "";
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(ChatBody))]
[JsonSerializable(typeof(FeishuBody))]
[JsonSerializable(typeof(WebhookBody))]
[JsonSerializable(typeof(ChatAnswer))]
internal sealed partial class AlertBodiesJson : JsonSerializerContext;
