using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Web;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Console.Alerts;
using RocketAspire.Console.Settings;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Tests;

/// <summary>The documented formats of the targets, checked by receivers on this machine.</summary>
public sealed class AlertSenderTests
{
    private const string Secret = "SEC-of-the-robot";

    private static readonly DateTimeOffset Noon = new(2026, 7, 1, 12, 0, 0, TimeSpan.Zero);

    private static readonly AlertRules Rules = new() { TimeZone = "Asia/Shanghai" };

    private static readonly Problem Backlog = new(
        ProblemKind.Backlog,
        "billing",
        "A consumer group falls behind",
        [new("messages in backlog", "12,345"), new("behind", "25 min")]
    );

    private static readonly AlertLinks Links = new("https://mq.example.com");

    private readonly AlertSender _sender = new(new ManualTimeProvider(Noon), NullLogger<AlertSender>.Instance);

    private static AlertMessage Message => AlertMessage.Of([new ProblemReport("default", Backlog, Noon, null)], Rules, Links);

    [Fact]
    public void A_notification_names_the_zone_of_its_times()
    {
        Assert.Equal(
            """
            RocketMQ: Problem: A consumer group falls behind: billing

            Problem: A consumer group falls behind: billing
            messages in backlog 12,345, behind 25 min
            Cluster: default, since 2026-07-01 20:00:00 (Asia/Shanghai)
            https://mq.example.com/clusters/default/consumers/billing
            """.ReplaceLineEndings("\n"),
            Message.Text
        );
        var ended =
            AlertMessage.Of([new ProblemReport("default", Backlog, Noon, Noon.AddMinutes(5))], Rules with { Language = "zh" }, Links);
        Assert.Contains("已恢复: 消费组堆积: billing", ended.Text, StringComparison.Ordinal);
        Assert.Contains("2026-07-01 20:00:00 – 2026-07-01 20:05:00 (Asia/Shanghai), 5 min", ended.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Hundreds_of_problems_fit_into_the_shortest_limit_of_a_target()
    {
        var reports = Enumerable.Range(0, 300).Select(i => new ProblemReport("default", Backlog with { Subject = $"组-{i}" }, Noon, null));

        var text = AlertMessage.Of([.. reports], Rules, Links).Text;

        Assert.InRange(Encoding.UTF8.GetByteCount(text), 1000, AlertMessage.MaxBytes);
        Assert.StartsWith("RocketMQ: Problems: 300, Ended: 0\n", text, StringComparison.Ordinal);
        Assert.Matches("page Alerts: 2[0-9]{2}\nhttps://mq.example.com/alerts$", text);
    }

    [Fact]
    public async Task DingTalk_gets_a_text_and_a_signed_address()
    {
        await using var receiver = await LocalReceiver.StartAsync();
        receiver.Answer = """{"errcode":0,"errmsg":"ok"}""";

        await _sender.SendAsync(Target(AlertTargetKind.DingTalk, receiver.Url + "/robot/send?access_token=abc"), Message, Ct);

        var request = Assert.Single(receiver.Requests);
        var query = HttpUtility.ParseQueryString(request.Url.Query);
        var time = Noon.ToUnixTimeMilliseconds().ToString(CultureInfo.InvariantCulture);
        Assert.Equal(["abc", time, Hmac(Secret, $"{time}\n{Secret}")], [query["access_token"]!, query["timestamp"]!, query["sign"]!]);
        var body = JsonDocument.Parse(request.Body).RootElement;
        Assert.Equal("text", body.GetProperty("msgtype").GetString());
        Assert.Equal(Message.Text, body.GetProperty("text").GetProperty("content").GetString());
    }

    [Fact]
    public async Task WeCom_gets_a_text()
    {
        await using var receiver = await LocalReceiver.StartAsync();
        receiver.Answer = """{"errcode":0,"errmsg":"ok"}""";

        await _sender.SendAsync(Target(AlertTargetKind.WeCom, receiver.Url + "/cgi-bin/webhook/send?key=abc"), Message, Ct);

        var request = Assert.Single(receiver.Requests);
        Assert.Equal("?key=abc", request.Url.Query);
        var body = JsonDocument.Parse(request.Body).RootElement;
        Assert.Equal("text", body.GetProperty("msgtype").GetString());
        Assert.Equal(Message.Text, body.GetProperty("text").GetProperty("content").GetString());
    }

    [Fact]
    public async Task Feishu_gets_a_text_and_a_signature_in_its_body()
    {
        await using var receiver = await LocalReceiver.StartAsync();
        receiver.Answer = """{"code":0,"msg":"success","data":{}}""";

        await _sender.SendAsync(Target(AlertTargetKind.Feishu, receiver.Url + "/open-apis/bot/v2/hook/abc"), Message, Ct);

        var body = JsonDocument.Parse(Assert.Single(receiver.Requests).Body).RootElement;
        var time = Noon.ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture);
        Assert.Equal(time, body.GetProperty("timestamp").GetString());
        Assert.Equal(Hmac($"{time}\n{Secret}", ""), body.GetProperty("sign").GetString());
        Assert.Equal("text", body.GetProperty("msg_type").GetString());
        Assert.Equal(Message.Text, body.GetProperty("content").GetProperty("text").GetString());
    }

    [Fact]
    public async Task A_webhook_gets_each_problem_and_a_signature_of_the_body()
    {
        await using var receiver = await LocalReceiver.StartAsync();

        await _sender.SendAsync(Target(AlertTargetKind.Webhook, receiver.Url + "/hook"), Message, Ct);

        var request = Assert.Single(receiver.Requests);
        var hash = HMACSHA256.HashData(Encoding.UTF8.GetBytes(Secret), Encoding.UTF8.GetBytes(request.Body));
        Assert.Equal("sha256=" + Convert.ToHexStringLower(hash), request.Headers[AlertBodies.SignatureHeader]);
        var body = JsonDocument.Parse(request.Body).RootElement;
        Assert.Equal(Message.Text, body.GetProperty("text").GetString());
        Assert.Equal(
            """{"state":"started","cluster":"default","kind":"backlog","subject":"billing","text":"A consumer group falls behind","values":"messages in backlog 12,345, behind 25 min","since":"2026-07-01T12:00:00+00:00","url":"https://mq.example.com/clusters/default/consumers/billing"}""",
            Assert.Single(body.GetProperty("problems").EnumerateArray()).GetRawText()
        );
    }

    [Fact]
    public async Task A_mail_has_the_title_as_its_subject()
    {
        await using var server = new LocalMailServer();
        var target = Target(AlertTargetKind.Mail, server.Url) with { From = "console@example.com", To = "a@example.com, b@example.com" };

        await _sender.SendAsync(target, Message, Ct);

        var mail = Assert.Single(server.Mails);
        Assert.Contains("MAIL FROM:<console@example.com>", mail, StringComparison.Ordinal);
        Assert.Contains("RCPT TO:<b@example.com>", mail, StringComparison.Ordinal);
        Assert.Contains("Subject: RocketMQ: Problem: A consumer group falls behind: billing", mail, StringComparison.Ordinal);
        Assert.Contains("messages in backlog 12,345", mail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_password_is_not_sent_to_a_mail_server_without_TLS()
    {
        await using var server = new LocalMailServer();
        var target = Target(AlertTargetKind.Mail, server.Url) with { User = "console", From = "console@example.com", To = "a@example.com" };

        await Assert.ThrowsAsync<AlertNotSentException>(() => _sender.SendAsync(target, Message, Ct));
        Assert.Empty(server.Mails);
    }

    [Theory]
    [InlineData(AlertTargetKind.DingTalk, 200, """{"errcode":310000,"errmsg":"sign not match"}""", "310000 sign not match")]
    [InlineData(AlertTargetKind.WeCom, 200, """{"errcode":93000,"errmsg":"invalid webhook url"}""", "93000 invalid webhook url")]
    [InlineData(AlertTargetKind.Feishu, 200, """{"code":19021,"msg":"sign match fail"}""", "19021 sign match fail")]
    [InlineData(AlertTargetKind.Feishu, 200, "<html>", "no JSON object")]
    [InlineData(AlertTargetKind.Feishu, 400, """{"code":9499,"msg":"no robot hidden"}""", "HTTP 400 Bad Request: 9499 no robot …")]
    [InlineData(AlertTargetKind.Webhook, 503, "", "HTTP 503")]
    [InlineData(AlertTargetKind.Webhook, 302, "", "HTTP 302")]
    public async Task A_refusal_is_told_without_the_secret_in_the_address(AlertTargetKind kind, int status, string answer, string expected)
    {
        await using var receiver = await LocalReceiver.StartAsync();
        (receiver.Status, receiver.Answer) = (status, answer);

        var refused = await Assert.ThrowsAsync<AlertNotSentException>(() =>
            _sender.SendAsync(Target(kind, receiver.Url + "/?key=hidden"), Message, Ct)
        );

        Assert.Contains(expected, refused.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("GBK")]
    [InlineData("utf8")]
    public async Task The_charset_and_the_size_of_an_answer_fail_no_delivery(string charset)
    {
        await using var receiver = await LocalReceiver.StartAsync();
        (receiver.ContentType, receiver.Answer) = ($"application/json; charset={charset}", new string('x', 200_000));
        Assert.Null(await _sender.SendAsync(Target(AlertTargetKind.Webhook, receiver.Url), Message, Ct));

        receiver.Answer = """{"errcode":"310000","errmsg":"签名不匹配"}""";
        var robot = Target(AlertTargetKind.DingTalk, receiver.Url);
        Assert.Equal("310000 签名不匹配",
            (await Assert.ThrowsAsync<AlertNotSentException>(() => _sender.SendAsync(robot, Message, Ct))).Message);
    }

    [Fact]
    public async Task An_unknown_receiver_is_reported_and_the_others_get_the_mail()
    {
        await using var server = new LocalMailServer();
        var target = Target(AlertTargetKind.Mail, server.Url) with { From = "a@example.com", To = "nobody@example.com, b@example.com" };

        Assert.Equal("nobody@example.com: 550 no such user", await _sender.SendAsync(target, Message, Ct));
        var all = await Assert.ThrowsAsync<AlertNotSentException>(() => _sender.SendAsync(target with { To = "nobody@a.b" }, Message, Ct));

        Assert.Contains("nobody@a.b: 550 no such user", all.Message, StringComparison.Ordinal);
        Assert.Single(server.Mails);
    }

    [Fact]
    public async Task A_self_signed_relay_gets_mail_only_with_its_fingerprint()
    {
        Assert.SkipWhen(Wine.IsInUse, Wine.NoCertificates);
        await using var server = new LocalMailServer(hasTls: true);
        var fingerprint = server.Certificate!.GetCertHashString(HashAlgorithmName.SHA256);
        var target = Target(AlertTargetKind.Mail, server.Url) with { From = "console@example.com", To = "a@example.com" };
        foreach (var wrong in (AlertTarget[])[target, target with { Fingerprint = new string('0', 64) }])
        {
            var refused = await Assert.ThrowsAsync<AlertNotSentException>(() => _sender.SendAsync(wrong, Message, Ct));
            Assert.Contains($"fingerprint is {fingerprint}", refused.Message, StringComparison.Ordinal);
        }

        target.Fingerprint = string.Join(':', fingerprint.ToLowerInvariant().Chunk(2).Select(static pair => new string(pair)));
        await _sender.SendAsync(target, Message, Ct);
        Assert.Single(server.Mails);
    }

    private static AlertTarget Target(AlertTargetKind kind, string url) => new() { Name = "team", Kind = kind, Url = url, Secret = Secret };

    private static string Hmac(string key, string text) =>
        Convert.ToBase64String(HMACSHA256.HashData(Encoding.UTF8.GetBytes(key), Encoding.UTF8.GetBytes(text)));
}
