using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text;
using RocketAspire.Client;
using RocketAspire.Hosting;
using RocketAspire.Hosting.Publishing;
using RocketAspire.TestSupport;

namespace RocketAspire.Containers.Long.Tests.Publishing;

/// <summary>Publishes a cluster with accounts and declarations, and runs its two services while a test harms it.</summary>
internal static class PublishedShop
{
    private const string Secret = "secret-of-the-test";
    private const int Some = 100;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    /// <summary>With Apache's nodes, the set-up starts a JVM for each step.</summary>
    private static readonly TimeSpan SetupTime = TimeSpan.FromMinutes(10);

    /// <summary>An image of Apache RocketMQ with its release as the tag; null: ours.</summary>
    public static string? ApacheImage => Environment.GetEnvironmentVariable("ROCKETASPIRE_TEST_IMAGE");

    public static void Publish(string folder, params string[] args)
    {
        // With accounts, that release gets no proxy.
        string[] proxy = args.Any(static one => one.Contains("5.3.3", StringComparison.Ordinal)) ? ["--proxy", "false"] : [];
        string[] usual = ["--heap", "-Xms128m -Xmx512m", "--output-path", folder];
        var builder = DistributedApplicationTestingBuilder.Create([.. args, .. proxy, .. usual]);
        builder.Configuration["Parameters:rocketmq-service-shop-secret"] = Secret;
        builder.Configuration["Parameters:rocketmq-service-worker-secret"] = Secret;
        var cluster = builder.AddRocketMQ("rocketmq").WithAuthentication().WithoutAutoCreation();
        var orders = cluster.AddTopic("orders", "Orders").WithQueues(2);
        builder.AddExecutable("shop", "shop", ".").WithReference(orders);
        builder.AddExecutable("worker", "worker", ".").WithReference(cluster.AddConsumerGroup("parcels").WithSubscription(orders));
        Assert.True(PublishCommand.Run(builder, static path => path, TextWriter.Null));
    }

    /// <summary>Runs a program that must succeed.</summary>
    public static async Task<string> RunAsync(string folder, Dictionary<string, string>? environment, string program, params string[] args)
    {
        var (code, output) = await Programs.RunAsync(SetupTime, folder, environment, program, args);
        Assert.True(code == 0, $"{program} {string.Join(' ', args)}: {output}");
        return output;
    }

    /// <summary>Runs <c>rocketmq</c>, and shows what it said in the test's output.</summary>
    public static async Task<(int Code, string Output)> ToolAsync(string command, string subject, params string[] args)
    {
        var run = await Programs.RunAsync(
            2 * SetupTime, "/", null, Checkout.Program("src/RocketAspire.Tool"), [.. command.Split(' '), subject, .. args]);
        TestContext.Current.TestOutputHelper!.WriteLine($"$ rocketmq {command} {subject} → {run.Code}\n{run.Output}");
        return run;
    }

    /// <param name="harm">Gets the host of the master of <c>broker-a</c>, and returns the step that brings it back.</param>
    public static async Task AssertSurvivesAsync(string nameServers, Func<string, Task<Func<Task>>> harm)
    {
        await AssertRefusedAsync(nameServers);
        await AssertRefusedAsync(Account(nameServers, "worker"));
        var (received, acknowledged) = (new ConcurrentDictionary<string, bool>(), new ConcurrentQueue<(string Order, long At)>());
        var options = new RocketMQConsumerOptions
        {
            NameServers = Account(nameServers, "worker"),
            Group = "parcels",
            Subscriptions = [TopicSubscription.Tags("Orders")],
            ConsumeFromWhere = ConsumeFromWhere.FirstOffset,
        };
        await using var consumer = await RocketMQConsumer.StartAsync(options, (message, _) =>
        {
            received[Encoding.UTF8.GetString(message.Body.Span)] = true;
            return new ValueTask<ConsumeResult>(ConsumeResult.Success);
        }, Ct);
        await using var connection = RocketMQConnection.Create(nameServers);
        var master = (await new RocketMQAdmin(connection).GetClusterInfoAsync(Ct)).BrokerAddrTable["broker-a"].MasterAddress!;
        using var enough = CancellationTokenSource.CreateLinkedTokenSource(Ct);
        var problems = new ConcurrentStack<string>();
        var sending = SendAsync(Account(nameServers, "shop"), acknowledged, problems, enough.Token);
        try
        {
            await MoreAsync();
            var harmed = acknowledged.Count;
            var mend = await harm(master.Split(':')[0]);
            await MoreAsync();
            var times = acknowledged.Skip(harmed - 1).Select(static one => one.At).ToList();
            var gap = times.Zip(times.Skip(1), Stopwatch.GetElapsedTime).Max();
            TestContext.Current.TestOutputHelper!.WriteLine($"longest gap between acknowledged sends: {gap.TotalSeconds:0.0} s");
            await mend();
            await MoreAsync();
        }
        finally
        {
            await enough.CancelAsync();
            await sending.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            foreach (var problem in problems.Distinct().Take(3)) TestContext.Current.TestOutputHelper!.WriteLine(problem);
        }

        await Eventually.TrueAsync("each acknowledged order", () => acknowledged.All(one => received.ContainsKey(one.Order)), Limit);

        Task MoreAsync()
        {
            var wanted = acknowledged.Count + Some;
            return Eventually.TrueAsync("more acknowledged orders", () => acknowledged.Count >= wanted, Limit);
        }
    }

    private static string Account(string nameServers, string service) =>
        $"NameServers=\"{nameServers}\";AccessKey=service-{service};SecretKey={Secret}";

    private static async Task AssertRefusedAsync(string connection)
    {
        await using var producer = await RocketMQProducer.StartAsync(new() { NameServers = connection, Group = "shop" }, Ct);
        var refusal = await Assert.ThrowsAnyAsync<RocketMQException>(
            async () => await producer.SendAsync(new RocketMQMessage("Orders", new byte[1]), Ct));
        Assert.Matches("(?i)permission|username|accessKey", refusal.Message);
    }

    private static async Task SendAsync(
        string connection, ConcurrentQueue<(string, long)> acknowledged, ConcurrentStack<string> problems, CancellationToken stop)
    {
        await using var producer = await RocketMQProducer.StartAsync(new() { NameServers = connection, Group = "shop" }, stop);
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        for (var number = 0; await pace.WaitForNextTickAsync(stop); number++)
        {
            try
            {
                var sent = await producer.SendAsync(new RocketMQMessage("Orders", Encoding.UTF8.GetBytes($"order {number}")), stop);
                if (sent.IsAcknowledged) acknowledged.Enqueue(($"order {number}", Stopwatch.GetTimestamp()));
                else problems.Push($"a send ended with {sent.Status}");
            }
            catch (RocketMQException e)
            {
                problems.Push(e.Message);
            }
        }
    }
}
