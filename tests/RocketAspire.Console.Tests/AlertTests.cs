using System.Text.Json;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Console.Alerts;
using RocketAspire.Console.Settings;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Tests;

/// <summary>Notifications that wait for their target.</summary>
public sealed class AlertTests
{
    private static readonly Problem Disk = new(ProblemKind.Disk, "broker-a", "A broker's disk is nearly full", []);

    private static readonly AlertLinks Links = new("http://127.0.0.1:8082");

    [Fact]
    public async Task A_target_that_does_not_answer_gets_all_it_missed_in_one_message()
    {
        var time = new ManualTimeProvider();
        await using var receiver = await LocalReceiver.StartAsync();
        receiver.Status = 500;
        var sender = new AlertSender(time, NullLogger<AlertSender>.Instance);
        var outbox = new AlertOutbox([], sender, time);
        var settings = new AlertSettings { Targets = [new AlertTarget { Name = "ops", Url = receiver.Url }] };

        outbox.Add([new ProblemReport("default", Disk, time.GetUtcNow(), null)], settings.Targets);
        Assert.True(await outbox.SendDueAsync(settings, Links, Ct));
        Assert.False(await outbox.SendDueAsync(settings, Links, Ct));
        var failed = outbox.Deliveries["ops"];
        Assert.Equal(("HTTP 500 Internal Server Error", 1, 1), (failed.Problem, failed.Failures, failed.Pending.Count));

        receiver.Status = 200;
        outbox.Add([new ProblemReport("default", Disk, time.GetUtcNow(), time.GetUtcNow())], settings.Targets);
        time.Advance(failed.NextAt - time.GetUtcNow());
        Assert.True(await outbox.SendDueAsync(settings, Links, Ct));
        Assert.Equal([1, 2], receiver.Requests.Select(static request => ProblemsOf(request).Count()));
        Assert.Equal((null, 0), (outbox.Deliveries["ops"].Problem, outbox.Deliveries["ops"].Pending.Count));
        time.Advance(TimeSpan.FromHours(1));
        Assert.False(await outbox.SendDueAsync(settings, Links, Ct));
    }

    [Fact]
    public async Task An_unexpected_failure_waits_for_its_next_attempt_like_any_other()
    {
        var time = new ManualTimeProvider();
        var outbox = new AlertOutbox([], new AlertSender(time, NullLogger<AlertSender>.Instance), time);
        var settings = new AlertSettings { Targets = [new AlertTarget { Name = "ops", Kind = AlertTargetKind.Mail, From = null }] };
        outbox.Add([new ProblemReport("default", Disk, time.GetUtcNow(), null)], settings.Targets);

        Assert.True(await outbox.SendDueAsync(settings, Links, Ct));
        Assert.False(await outbox.SendDueAsync(settings, Links, Ct));
        Assert.Equal(1, outbox.Deliveries["ops"].Failures);
    }

    [Fact]
    public void A_new_receiver_gets_each_open_problem_once()
    {
        var time = new ManualTimeProvider();
        var known = new AlertTarget { Name = "known", Url = "http://127.0.0.1/known" };
        var added = new AlertTarget { Name = "added", Url = "http://127.0.0.1/added" };
        var outbox = new AlertOutbox(new() { ["known"] = new() }, new AlertSender(time, NullLogger<AlertSender>.Instance), time);
        (int, int) Follow(params AlertTarget[] targets)
        {
            outbox.Follow(targets, [new ProblemReport("default", Disk, time.GetUtcNow(), null)]);
            return (outbox.Deliveries["known"].Pending.Count, outbox.Deliveries["added"].Pending.Count);
        }

        Assert.Equal((0, 1), Follow(known, added));
        Assert.Equal((0, 1), Follow(known with { Secret = "another" }, added));
        Assert.Equal((1, 1), Follow(known with { Url = "http://127.0.0.1/new" }, added with { Url = "http://127.0.0.1/new" }));
    }

    [Fact]
    public async Task The_result_of_a_test_is_the_state_of_its_target()
    {
        var time = new ManualTimeProvider();
        await using var receiver = await LocalReceiver.StartAsync();
        var outbox = new AlertOutbox([], new AlertSender(time, NullLogger<AlertSender>.Instance), time);
        var target = new AlertTarget { Name = "ops", Url = receiver.Url };
        var message = AlertMessage.Test(new(), time.GetUtcNow(), Links);
        outbox.Follow([target], []);

        receiver.Status = 500;
        await Assert.ThrowsAsync<AlertNotSentException>(() => outbox.TestAsync(target, message, Ct));
        Assert.Equal("HTTP 500 Internal Server Error", outbox.Deliveries["ops"].Problem);

        receiver.Status = 200;
        await outbox.TestAsync(target, message, Ct);
        Assert.Equal((null, time.GetUtcNow()), (outbox.Deliveries["ops"].Problem, outbox.Deliveries["ops"].DeliveredAt));
    }

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("""{"clusters":{"default":null}}""")]
    [InlineData("""{"deliveries":{"ops":{"pending":[{"cluster":"default"}]}}}""")]
    [InlineData("""{"mutes":[null]}""")]
    [InlineData("""{"clusters":{"default":{"names":{"broker-a":null}}}}""")]
    public void A_damaged_state_file_is_set_aside(string content)
    {
        using var folder = new TemporaryFolder();
        File.WriteAllText(folder["alerts.json"], content);

        var state = AlertState.Read(folder["alerts.json"], out var problem);

        Assert.Equal((0, 0, 0), (state.Clusters.Count, state.Deliveries.Count, state.Mutes.Count));
        Assert.Contains("alerts.json.damaged", problem, StringComparison.Ordinal);
        Assert.Equal(content, File.ReadAllText(folder["alerts.json.damaged"]));
    }

    private static IEnumerable<JsonElement> ProblemsOf(ReceivedRequest request) =>
        JsonDocument.Parse(request.Body).RootElement.GetProperty("problems").EnumerateArray();
}
