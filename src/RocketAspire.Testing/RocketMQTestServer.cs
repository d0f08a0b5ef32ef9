using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using RocketAspire.Client;
using RocketAspire.Client.Messages;
using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting;
using RocketAspire.Local;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;
using RocketAspire.Testing.Injection;
using RocketAspire.Testing.Views;

namespace RocketAspire.Testing;

/// <summary>
/// A RocketMQ cluster in the test's own process: a name server and brokers on free ports of 127.0.0.1, with a private folder that goes with
/// it.
/// </summary>
public sealed class RocketMQTestServer : IAsyncDisposable
{
    private static readonly TimeSpan MostAdvance = TimeSpan.FromDays(36_500);

    private readonly TestCluster _cluster;
    private readonly CancellationTokenSource _disposed = new();
    private readonly RocketMQTestServerOptions _options;
    private readonly ServerView _view;
    private int _isDisposed;

    private RocketMQTestServer(TestCluster cluster, RocketMQTestServerOptions options)
    {
        (_cluster, _options) = (cluster, options);
        _view = new ServerView(cluster, options, _disposed.Token);
    }

    /// <summary>The name server as <c>127.0.0.1:PORT</c>, which is what clients of RocketMQ connect to.</summary>
    public string ConnectionString => Running.NameServer;

    /// <summary>Where the brokers keep their data.</summary>
    public string Folder => Running.Folder;

    /// <summary>
    /// With <see cref="RocketMQTestServerOptions.UseTls"/> the certificate that the nodes show, as a PEM file for clients to trust; else
    /// null.
    /// </summary>
    public string? CertificatePath => Running.Certificate?.Path;

    /// <summary>The first broker.</summary>
    public RocketMQTestBroker Broker => Brokers[0];

    public IReadOnlyList<RocketMQTestBroker> Brokers => Running.Brokers;

    public RocketMQTestNameServer NameServer => new(Running);

    /// <summary>The brokers' clock, for code under test that has to agree with it after <see cref="Advance"/>.</summary>
    public TimeProvider Time => Running.Time;

    /// <summary>Looks into the cluster and changes it.</summary>
    public RocketMQAdmin Admin => new(Running.Clients.Connection);

    /// <summary>The last lines that the nodes logged, oldest first; they stay readable after the end.</summary>
    public string LogTail => _cluster.Logs.Tail;

    /// <summary>For the proxy.</summary>
    internal TestCluster Cluster => Running;

    internal ServerView View => Volatile.Read(ref _isDisposed) == 0 ? _view : throw Disposed();

    private TestCluster Running => Volatile.Read(ref _isDisposed) == 0 ? _cluster : throw Disposed();

    /// <summary>Starts a server. When this returns, clients can send.</summary>
    /// <param name="options">Null: one name server and one broker.</param>
    /// <exception cref="RocketMQTestServerException">It can't start; the message says what to do.</exception>
    public static async Task<RocketMQTestServer> StartAsync(
        RocketMQTestServerOptions? options = null, CancellationToken cancellationToken = default)
    {
        options ??= new();
        if (options.WaitTimeout != Timeout.InfiniteTimeSpan)
            ArgumentOutOfRangeException.ThrowIfLessThan(options.WaitTimeout, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThan(options.PopHandlerTime, TimeSpan.Zero);
        var server = new RocketMQTestServer(
            await TestCluster.StartAsync(options, PortRange.Default, cancellationToken).ConfigureAwait(false), options);
        try
        {
            if (server._cluster.Access is { } access) await access.CompleteAsync(server.Admin, cancellationToken).ConfigureAwait(false);
            if (options.TopicsFile is { } path) await server.LoadAsync(path, cancellationToken).ConfigureAwait(false);
            return server;
        }
        catch
        {
            await server.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>
    /// Sets the brokers' clock ahead. They deliver the delayed and timed messages and the retries that are due by then, and ask producers
    /// about open transactions. Each helper of this server waits for that. Only what a broker already has can become due: see
    /// <see cref="WaitForDelayedAsync"/>.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The time is negative, or the clock would be more than 100 years ahead.</exception>
    public void Advance(TimeSpan time)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(time, MostAdvance - Running.Shifted.Offset);
        var target = View.Clock.NowMs + (long)time.TotalMilliseconds;
        View.Clock.Advance(time + TimeSpan.FromMilliseconds(View.Delayed.RoundUp(target) - target));
    }

    /// <summary>Like <see cref="Advance"/>, and returns when the messages are in their queues.</summary>
    public Task AdvanceAsync(TimeSpan time, CancellationToken cancellationToken = default)
    {
        Advance(time);
        return View.CatchUpAsync(cancellationToken);
    }

    /// <summary>
    /// Makes a topic on each master. Without it, a topic is made by its first message, unless
    /// <see cref="RocketMQTestServerOptions.AutoCreation"/> is off.
    /// </summary>
    public Task CreateTopicAsync(string topic, int queues = 4, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(queues, 1);
        var config = new TopicConfig { TopicName = FullName(topic), ReadQueueNums = queues, WriteQueueNums = queues };
        return Admin.Topics.CreateOrUpdateAsync(config, cancellationToken: cancellationToken);
    }

    /// <summary>Makes a topic that takes only messages of one type, as it does behind Apache's proxy and in the clouds.</summary>
    /// <exception cref="ArgumentException">No topic can have this name, kind or number of queues.</exception>
    /// <exception cref="RocketMQTestServerException">The server behaves like a release without this kind. 4.9 has none.</exception>
    public async Task CreateTopicAsync(string topic, TopicKind kind, int queues = 4, CancellationToken cancellationToken = default)
    {
        var declared = new DeclaredTopic(FullName(topic)) { Kind = kind, Queues = queues };
        if (declared.Problem is { } problem) throw new ArgumentException(problem, nameof(topic));
        if (Running.Release is { HasProxy: false } release)
            throw new RocketMQTestServerException($"The topics of RocketMQ {release} have no type. Leave out the kind of topic {topic}.");
        await _cluster.DeclareAsync(new([declared], null, null), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Makes a consumer group on each master. Both settings concern consumers that pop, such as those of gRPC.</summary>
    /// <param name="maxRetries">Null: 16.</param>
    /// <exception cref="ArgumentException">No group can have this name or number of retries.</exception>
    public Task CreateGroupAsync(
        string group, bool isOrdered = false, int? maxRetries = null, CancellationToken cancellationToken = default)
    {
        var declared = new DeclaredGroup(FullName(group)) { IsOrdered = isOrdered, MaxRetries = maxRetries ?? 16, MayConsume = true };
        return declared.Problem is { } problem
            ? throw new ArgumentException(problem, nameof(group))
            : _cluster.DeclareAsync(new(null, [declared], null), cancellationToken);
    }

    /// <summary>Sends a message with the server's own producer, which may send to all topics.</summary>
    /// <exception cref="RocketMQException">The send failed.</exception>
    /// <exception cref="RocketMQTestServerException">The broker has the message, but didn't acknowledge it as safe.</exception>
    public async Task<SendResult> SendAsync(RocketMQMessage message, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(message);
        var producer = await Running.Clients.Producer.WaitAsync(cancellationToken).ConfigureAwait(false);
        var sent = await producer.SendAsync(message, cancellationToken).ConfigureAwait(false);
        return sent.IsAcknowledged ? sent : throw new RocketMQTestServerException($"The send to {message.Topic} ended with {sent.Status}.");
    }

    /// <summary>Lets one message meet a fault: the next one of the topic that matches. The fault works for clients of all kinds.</summary>
    /// <param name="fault">One value, and none that works only in <see cref="RocketMQChaos"/>.</param>
    /// <param name="matches">Null: any message. It sees topic, body, tag, keys and properties.</param>
    public RocketMQTestFault AddFault(RocketMQFaults fault, string topic, Func<RocketMQReceivedMessage, bool>? matches = null)
    {
        var kinds = Enum.GetValues<FaultKind>().Where(kind => kind.Family() == fault && !kind.NeedsChaosRun()).ToList();
        if (kinds.Count == 0)
        {
            throw new ArgumentOutOfRangeException(
                nameof(fault), fault, "Name one fault. InstanceStop needs the services of RocketMQChaos, like crashes and LateDuplicate.");
        }

        var armed = new MessageFault(
            kinds[0], FullName(topic), (_, record) =>
                matches?.Invoke(new RocketMQReceivedMessage(record!, "", _options.Namespace)) != false);
        Running.Faults.Plan.Add(armed);
        _disposed.Token.Register(() =>
        {
            if (armed.Effect is null)
                Warn($"The fault {fault} in topic {topic} never fired, so the test didn't try it. It needs {armed.Kind.Needs()}.");
        });
        return new RocketMQTestFault(armed, View);
    }

    /// <summary>
    /// All messages of a topic that consumers can have now, in the order in which they were stored. Delayed ones are not among them yet.
    /// </summary>
    /// <exception cref="RocketMQTestServerException">The topic is unknown, or no node of a broker group runs.</exception>
    public Task<IReadOnlyList<RocketMQReceivedMessage>> GetMessagesAsync(string topic, CancellationToken cancellationToken = default) =>
        _view.GetAsync(FullName(topic), cancellationToken);

    /// <summary>
    /// Waits until a topic has at least so many messages, and returns all of its messages in the order in which they were stored.
    /// </summary>
    /// <exception cref="TimeoutException">They did not come in time. The message says how many came, and what waits where.</exception>
    public Task<IReadOnlyList<RocketMQReceivedMessage>> WaitForMessagesAsync(
        string topic, int count = 1, TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        _view.WaitForAsync(FullName(topic), count, timeout, cancellationToken);

    /// <summary>Waits until a topic has a message that matches, and returns the first one.</summary>
    /// <exception cref="TimeoutException">None came in time.</exception>
    public Task<RocketMQReceivedMessage> WaitForMessageAsync(
        string topic, Func<RocketMQReceivedMessage, bool> matches, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(matches);
        return _view.WaitForAsync(FullName(topic), matches, timeout, cancellationToken);
    }

    /// <summary>Watches an existing topic for some time, and fails as soon as it has a message.</summary>
    /// <param name="matches">Which messages count; null: all.</param>
    /// <exception cref="RocketMQTestServerException">It has one, the topic is unknown, or no node of a broker group runs.</exception>
    public Task ExpectNoMessagesAsync(
        string topic, TimeSpan during, Func<RocketMQReceivedMessage, bool>? matches = null, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(during, TimeSpan.Zero);
        return _view.ExpectNoneAsync(FullName(topic), during, matches ?? (static _ => true), cancellationToken);
    }

    /// <summary>Messages that a consumer group gave up, in the order in which it did.</summary>
    /// <exception cref="RocketMQTestServerException">The group is unknown, or no node of a broker group runs.</exception>
    public Task<IReadOnlyList<RocketMQReceivedMessage>> GetDeadLettersAsync(string group, CancellationToken cancellationToken = default) =>
        _view.GetAsync(TopicNames.Dlq(FullName(group)), cancellationToken);

    /// <summary>Waits until a consumer group has given up so many messages, and returns them.</summary>
    /// <exception cref="TimeoutException">It did not in time.</exception>
    public Task<IReadOnlyList<RocketMQReceivedMessage>> WaitForDeadLettersAsync(
        string group, int count = 1, TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        _view.WaitForAsync(TopicNames.Dlq(FullName(group)), count, timeout, cancellationToken);

    /// <summary>
    /// Waits until a consumer group has at least so many members. Brokers hear of a consumer when its topic is there: see
    /// <see cref="CreateTopicAsync(string, int, CancellationToken)"/>.
    /// </summary>
    /// <exception cref="TimeoutException">They did not come in time.</exception>
    public Task WaitForConsumersAsync(
        string group, int count = 1, TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        _view.WaitForConsumersAsync(FullName(group), count, timeout, cancellationToken);

    /// <summary>
    /// Waits until a topic has a message and a consumer group is done with all its messages, those that it retries among them.
    /// </summary>
    /// <exception cref="TimeoutException">It was not in time. The message names what waits, and the group's members.</exception>
    public Task WaitUntilConsumedAsync(
        string topic, string group, TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        _view.WaitUntilConsumedAsync(FullName(topic), FullName(group), runsRetries: false, timeout, cancellationToken);

    /// <summary>
    /// Like <see cref="WaitUntilConsumedAsync"/>, and moves the brokers' clock to each retry. Returns the group's dead letters.
    /// </summary>
    /// <exception cref="TimeoutException">The group was not done in time.</exception>
    public async Task<IReadOnlyList<RocketMQReceivedMessage>> RunRetriesAsync(
        string topic, string group, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        await _view.WaitUntilConsumedAsync(FullName(topic), FullName(group), runsRetries: true, timeout, cancellationToken)
            .ConfigureAwait(false);
        return await GetDeadLettersAsync(group, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Waits until so many messages of a topic wait at the brokers for their time: delayed and timed ones, and retries of any group. A
    /// popped message counts when its consumer has given it back, or after <see cref="RocketMQTestServerOptions.PopHandlerTime"/>.
    /// </summary>
    /// <exception cref="TimeoutException">They did not come in time.</exception>
    public Task WaitForDelayedAsync(string topic, int count = 1, TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        _view.WaitForDelayedAsync(FullName(topic), count, timeout, cancellationToken);

    /// <summary>Waits until a broker takes messages and the name server sends clients to it, and returns that broker.</summary>
    /// <param name="otherThan">A broker that doesn't count, such as the leader that the test has killed.</param>
    /// <exception cref="TimeoutException">No broker did in time. The message has the state of each.</exception>
    public async Task<RocketMQTestBroker> WaitForLeaderAsync(
        RocketMQTestBroker? otherThan = null, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        RocketMQTestBroker? leader = null;
        await _view.Waiter.UntilAsync(
            otherThan is null ? "a leader" : $"a leader other than {otherThan.Name}",
            async token =>
            {
                leader = Brokers.FirstOrDefault(
                    broker => broker != otherThan && broker.Group == (otherThan ?? broker).Group && broker.IsMaster);
                return leader is null ? "no such broker takes messages"
                    : await Running.IsRegisteredAsync(leader, token).ConfigureAwait(false) ? null
                    : $"the name server doesn't know that {leader.Name} leads";
            },
            () => Brokers.Select(static broker => $"{broker.Name} {StateOf(broker)}."), timeout, cancellationToken).ConfigureAwait(false);
        return leader!;

        static string StateOf(RocketMQTestBroker broker) =>
            !broker.IsRunning ? "is stopped" : broker.IsPaused ? "is paused" : broker.IsMaster ? "takes messages" : "follows";
    }

    /// <summary>Stops all nodes. A private folder goes with them.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0) return;
        await _disposed.CancelAsync().ConfigureAwait(false);
        await _cluster.DisposeAsync().ConfigureAwait(false);
        _disposed.Dispose();
    }

    internal static ObjectDisposedException Disposed() => new(
        nameof(RocketMQTestServer),
        "This RocketMQTestServer was disposed of. Dispose of it after the last test that uses it, or start another one with "
        + "RocketMQTestServer.StartAsync().");

    /// <summary>The name of a topic or group at the brokers.</summary>
    internal string FullName(string name, [CallerArgumentExpression(nameof(name))] string? parameter = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(name, parameter);
        return Namespaces.Wrap(_options.Namespace, name);
    }

    private void Warn(string warning)
    {
        try
        {
            if (_options.LoggerFactory?.CreateLogger<RocketMQTestServer>() is not { } logger) Console.Error.WriteLine(warning);
            else logger.Log(LogLevel.Warning, default, warning, null, static (text, _) => text);
        }
        catch (Exception e) when (e is InvalidOperationException or AggregateException)
        {
            // A test's logger may have ended before the server of its fixture.
            Console.Error.WriteLine(warning);
        }
    }

    private async Task LoadAsync(string path, CancellationToken cancellationToken)
    {
        try
        {
            var file = TopicsFile.Read(Path.GetFullPath(path), path);
            var declared = new DeclarationSet(
                [.. file.Topics?.Select(one => one with { Name = FullName(one.Name) }) ?? []],
                [.. file.Groups?.Select(one => one with { Name = FullName(one.Name) }) ?? []], null);
            await _cluster.DeclareAsync(declared, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is RocketMQSettingException or RocketMQTestServerException)
        {
            throw new RocketMQTestServerException($"RocketMQTestServerOptions.TopicsFile: {e.Message}");
        }
    }
}
