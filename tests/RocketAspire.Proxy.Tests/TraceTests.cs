using System.Collections.Concurrent;
using System.Diagnostics;
using Google.Protobuf.WellKnownTypes;
using RocketAspire.Proxy.V2;
using RocketAspire.TestSupport;

namespace RocketAspire.Proxy.Tests;

public sealed class TraceTests(SharedCluster shared)
{
    [Theory]
    [InlineData(false, "send, receive, failed route: Error")]
    [InlineData(true, "stream, heartbeat, route, send, receive, empty poll, failed route: Error")]
    public async Task Traces_show_messages_and_failures_and_housekeeping_on_request(bool housekeeping, string exported)
    {
        var proxy = await shared.Cluster.StartProxyAsync(options =>
            options with { TracesHousekeeping = housekeeping, Limits = new() { MinPollingTime = TimeSpan.Zero } });
        var (topic, group) = (await shared.Cluster.TopicAsync(), await shared.Cluster.GroupAsync());
        var (trace, ended) = (default(ActivityTraceId), new ConcurrentDictionary<ActivityTraceId, Activity>());
        using var listener = new ActivityListener
        {
            ShouldListenTo = static source => source.Name == "Microsoft.AspNetCore",
            Sample = (ref options) =>
                options.Parent.TraceId == trace ? ActivitySamplingResult.AllDataAndRecorded : ActivitySamplingResult.None,
            ActivityStopped = span => ended[span.TraceId] = span,
        };
        using var caller = new Caller(proxy, "traced")
        {
            Sign = headers =>
            {
                headers.Add("traceparent", $"00-{trace}-{ActivitySpanId.CreateRandom()}-01");
                return headers;
            },
        };
        trace = ActivityTraceId.CreateRandom();
        ActivitySource.AddActivityListener(listener);
        List<string> recorded = [];

        await NoteAsync("stream", async () =>
        {
            using var stream = (await caller.TellAsync(Caller.Producer(topic))).Stream;
            await stream.RequestStream.CompleteAsync();
            Assert.False(await stream.ResponseStream.MoveNext(Ct));
        });
        await NoteAsync("heartbeat", () => caller.Service.HeartbeatAsync(new(), caller.Options()).ResponseAsync);
        await NoteAsync("route", () => caller.RouteAsync(topic));
        await NoteAsync("send", () => caller.SentAsync(Caller.Text(topic, "traced")));
        await NoteAsync("receive", async () => Assert.Single((await caller.ReceiveAsync(Caller.Receive(topic, group))).Messages));
        await NoteAsync("empty poll", async () => Assert.Equal(
            Code.MessageNotFound,
            (await caller.ReceiveAsync(Caller.Receive(topic, group, static r => r.LongPollingTimeout = new Duration()))).Status.Code));
        await NoteAsync("failed route", () => caller.RouteAsync("no such name"));
        Assert.Equal(exported, string.Join(", ", recorded));

        // Exporters skip a span that isn't recorded at its end.
        async Task NoteAsync(string name, Func<Task> call)
        {
            trace = ActivityTraceId.CreateRandom();
            await call();
            await Eventually.TrueAsync($"the span of the {name}", () => ended.ContainsKey(trace));
            if (ended[trace].Recorded) recorded.Add(ended[trace].Status == ActivityStatusCode.Error ? name + ": Error" : name);
        }
    }
}
