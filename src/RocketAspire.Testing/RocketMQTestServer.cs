using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using RocketAspire.Client;
using RocketAspire.Client.Messages;
using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting;
using RocketAspire.Local;
using RocketAspire.Platform;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Messages;
using RocketAspire.Testing.Injection;
using RocketAspire.Testing.Views;

namespace RocketAspire.Testing;

/// <summary>
/// Runs a RocketMQ cluster inside the test's process, by default on free ports of 127.0.0.1 and with a temporary data folder. Create one
/// with <see cref="StartAsync"/>, and dispose of it to stop it.
/// </summary>
/// <remarks>
/// After disposal, all members except <see cref="LogTail"/> and <see cref="DisposeAsync"/> throw <see cref="ObjectDisposedException"/>. A
/// null or empty topic or group name causes an <see cref="ArgumentException"/>.
/// </remarks>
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

    /// <summary>The name server's address as <c>127.0.0.1:PORT</c>. Give it to the clients under test.</summary>
    public string ConnectionString => Running.NameServer;

    /// <summary>The folder in which the brokers store their data.</summary>
    public string Folder => Running.Folder;

    /// <summary>
    /// The path of a PEM file with the nodes' certificate, for clients to trust. It is null unless
    /// <see cref="RocketMQTestServerOptions.UseTls"/> is set.
    /// </summary>
    public string? CertificatePath => Running.Certificate?.Path;

    /// <summary>The first broker, which is the only one with the default options.</summary>
    public RocketMQTestBroker Broker => Brokers[0];

    /// <summary>All brokers, including slaves and stopped ones. Use them to stop, pause or break a broker.</summary>
    public IReadOnlyList<RocketMQTestBroker> Brokers => Running.Brokers;

    /// <summary>The name server, which a test can stop and start.</summary>
    public RocketMQTestNameServer NameServer => new(Running);

    /// <summary>
    /// The brokers' clock. Give it to code under test that must see the same time as the brokers after <see cref="Advance"/>. Only its
    /// date and time jump forward; its timers, delays and timestamps run in real time.
    /// </summary>
    public TimeProvider Time => Running.Time;

    /// <summary>An admin client that is connected to this cluster.</summary>
    public RocketMQAdmin Admin => new(Running.Clients.Connection);

    /// <summary>The last 40 log entries of the nodes, oldest first. You can still read them after the server is disposed of.</summary>
    public string LogTail => _cluster.Logs.Tail;

    /// <summary>For the proxy.</summary>
    internal TestCluster Cluster => Running;

    internal ServerView View => Volatile.Read(ref _isDisposed) == 0 ? _view : throw Disposed();

    private TestCluster Running => Volatile.Read(ref _isDisposed) == 0 ? _cluster : throw Disposed();

    /// <summary>Starts a test server, and returns when clients can send.</summary>
    /// <param name="options">The default is one name server and one broker.</param>
    /// <exception cref="RocketMQTestServerException">
    /// The options are invalid, or a node can't start. The message says what to do.
    /// </exception>
    /// <exception cref="ArgumentOutOfRangeException"><c>WaitTimeout</c> or <c>PopHandlerTime</c> of the options is negative.</exception>
    public static async Task<RocketMQTestServer> StartAsync(
        RocketMQTestServerOptions? options = null, CancellationToken cancellationToken = default)
    {
        options ??= new();
        if (options.WaitTimeout != Timeout.InfiniteTimeSpan)
            ArgumentOutOfRangeException.ThrowIfLessThan(options.WaitTimeout, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThan(options.PopHandlerTime, TimeSpan.Zero);
        // For the test's gRPC clients, and for services that call each other.
        LoopbackBypass.Apply();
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
    /// Moves the brokers' clock forward. The brokers then deliver the delayed messages and retries that are due, and check open
    /// transactions. This call doesn't wait for the deliveries, but the server's methods that read or wait for messages do.
    /// </summary>
    /// <remarks>Only messages that a broker already has can become due, so call <see cref="WaitForDelayedAsync"/> first.</remarks>
    /// <exception cref="ArgumentOutOfRangeException">The time is negative, or the clock would be more than 100 years ahead.</exception>
    public void Advance(TimeSpan time)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(time, MostAdvance - Running.Shifted.Offset);
        var target = View.Clock.NowMs + (long)time.TotalMilliseconds;
        View.Clock.Advance(time + TimeSpan.FromMilliseconds(View.Delayed.RoundUp(target) - target));
    }

    /// <summary>
    /// Moves the brokers' clock forward like <see cref="Advance"/>, and waits until the due messages are in their queues.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The time is negative, or the clock would be more than 100 years ahead.</exception>
    /// <exception cref="TimeoutException">
    /// The brokers didn't deliver within <see cref="RocketMQTestServerOptions.WaitTimeout"/>.
    /// </exception>
    public Task AdvanceAsync(TimeSpan time, CancellationToken cancellationToken = default)
    {
        Advance(time);
        return View.CatchUpAsync(cancellationToken);
    }

    /// <summary>
    /// Creates or updates a topic on each running master. Without this call, the first message creates the topic, unless
    /// <see cref="RocketMQTestServerOptions.AutoCreation"/> is false.
    /// </summary>
    /// <param name="queues">The number of queues on each master. The default is 4.</param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="queues"/> is less than 1.</exception>
    /// <exception cref="RocketMQException">A node rejected the request or can't be reached.</exception>
    public Task CreateTopicAsync(string topic, int queues = QueueCounts.RocketAspireDefault, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(queues, 1);
        var config = new TopicConfig { TopicName = FullName(topic), ReadQueueNums = queues, WriteQueueNums = queues };
        var ofRunning = new RocketMQAdmin(Running.Clients.Connection, new() { Needs = static _ => false });
        return ofRunning.Topics.CreateOrUpdateAsync(config, cancellationToken: cancellationToken);
    }

    /// <summary>Creates a topic that accepts only one type of message, as topics do behind Apache's proxy and in cloud services.</summary>
    /// <param name="queues">The number of queues on each master, 1 to 1024. The default is 4.</param>
    /// <exception cref="ArgumentException">The name, the kind or the number of queues is invalid.</exception>
    /// <exception cref="RocketMQTestServerException">
    /// The server imitates a release that doesn't have this kind. Release 4.9 has no kinds.
    /// </exception>
    public async Task CreateTopicAsync(
        string topic, TopicKind kind, int queues = QueueCounts.RocketAspireDefault, CancellationToken cancellationToken = default)
    {
        var declared = new DeclaredTopic(FullName(topic)) { Kind = kind, Queues = queues };
        if (declared.Problem is { } problem) throw new ArgumentException(problem, nameof(topic));
        if (Running.Release is { HasProxy: false } release)
            throw new RocketMQTestServerException($"The topics of RocketMQ {release} have no type. Leave out the kind of topic {topic}.");
        await _cluster.DeclareAsync(new([declared], null, null), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Creates a consumer group on each running master. Its two settings apply to consumers in pop mode, such as gRPC clients.
    /// </summary>
    /// <param name="isOrdered">True delivers the messages of each queue in order. The default is false.</param>
    /// <param name="maxRetries">How many times a failed message is redelivered before it becomes a dead letter. The default is 16.</param>
    /// <exception cref="ArgumentException">The name is invalid, or <paramref name="maxRetries"/> is negative.</exception>
    public Task CreateGroupAsync(
        string group, bool isOrdered = false, int? maxRetries = null, CancellationToken cancellationToken = default)
    {
        var declared = new DeclaredGroup(FullName(group)) { IsOrdered = isOrdered, MaxRetries = maxRetries ?? 16, MayConsume = true };
        return declared.Problem is { } problem
            ? throw new ArgumentException(problem, nameof(group))
            : _cluster.DeclareAsync(new(null, [declared], null), cancellationToken);
    }

    /// <summary>Sends a message with the server's own producer, which has permission for all topics.</summary>
    /// <exception cref="RocketMQException">The send failed.</exception>
    /// <exception cref="RocketMQTestServerException">
    /// The broker has the message, but didn't confirm that it is flushed or replicated.
    /// </exception>
    public async Task<SendResult> SendAsync(RocketMQMessage message, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(message);
        var producer = await Running.Clients.Producer.WaitAsync(cancellationToken).ConfigureAwait(false);
        return await producer.SendAsync(message, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Injects a fault once, for the next matching message of a topic. It works with any client. If the fault never fires, the server logs
    /// a warning when it is disposed of.
    /// </summary>
    /// <param name="fault">A single fault that works outside <see cref="RocketMQChaos"/>.</param>
    /// <param name="matches">Selects the message by its topic, body, tag, keys or properties. By default any message matches.</param>
    /// <returns>A handle with which the test can wait until the fault has fired.</returns>
    /// <exception cref="ArgumentOutOfRangeException">
    /// <paramref name="fault"/> isn't a single fault, or works only in <see cref="RocketMQChaos"/>.
    /// </exception>
    public RocketMQTestFault AddFault(RocketMQFaults fault, string topic, Func<RocketMQReceivedMessage, bool>? matches = null)
    {
        var kinds = Enum.GetValues<FaultKind>().Where(kind => kind.Family() == fault && !kind.NeedsChaosRun()).ToList();
        if (kinds.Count == 0)
        {
            throw new ArgumentOutOfRangeException(
                nameof(fault), fault,
                "Name one fault. InstanceStop needs the services of RocketMQChaos, like crashes, FailedCommit and LateDuplicate.");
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
    /// Returns all messages of a topic in the order in which they were stored, without consuming them. Delayed messages appear only once
    /// they are due.
    /// </summary>
    /// <exception cref="RocketMQTestServerException">
    /// The topic is unknown, or all brokers of a broker group are stopped or paused.
    /// </exception>
    public Task<IReadOnlyList<RocketMQReceivedMessage>> GetMessagesAsync(string topic, CancellationToken cancellationToken = default) =>
        _view.Messages.GetAsync(FullName(topic), cancellationToken);

    /// <summary>
    /// Waits until a topic has at least <paramref name="count"/> messages, and returns all its messages in the order in which they were
    /// stored. It doesn't consume them.
    /// </summary>
    /// <param name="timeout">The default is <see cref="RocketMQTestServerOptions.WaitTimeout"/>, normally 10 seconds.</param>
    /// <exception cref="TimeoutException">
    /// Too few messages arrived in time. The exception says how many did, and which are pending.
    /// </exception>
    public Task<IReadOnlyList<RocketMQReceivedMessage>> WaitForMessagesAsync(
        string topic, int count = 1, TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        _view.Messages.WaitForAsync(FullName(topic), count, timeout, cancellationToken);

    /// <summary>Waits until a topic has a message for each id, and returns all its messages without consuming them.</summary>
    /// <param name="ids">The expected values, such as order numbers.</param>
    /// <param name="idOf">Reads that value from a message.</param>
    /// <param name="timeout">The default is <see cref="RocketMQTestServerOptions.WaitTimeout"/>, normally 10 seconds.</param>
    /// <exception cref="ArgumentException"><paramref name="ids"/> is empty.</exception>
    /// <exception cref="TimeoutException">Some ids had no message in time. The exception names them.</exception>
    public Task<IReadOnlyList<RocketMQReceivedMessage>> WaitForMessagesAsync<TId>(
        string topic, IEnumerable<TId> ids, Func<RocketMQReceivedMessage, TId> idOf, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        _view.Messages.WaitForAsync(FullName(topic), ids, idOf, timeout, cancellationToken);

    /// <summary>Waits until a topic has a matching message, and returns the first one without consuming it.</summary>
    /// <param name="timeout">The default is <see cref="RocketMQTestServerOptions.WaitTimeout"/>, normally 10 seconds.</param>
    /// <exception cref="TimeoutException">No matching message arrived in time.</exception>
    public Task<RocketMQReceivedMessage> WaitForMessageAsync(
        string topic, Func<RocketMQReceivedMessage, bool> matches, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(matches);
        return _view.Messages.WaitForAsync(FullName(topic), matches, timeout, cancellationToken);
    }

    /// <summary>
    /// Watches an existing topic, and throws as soon as it has a matching message, including one stored before this call.
    /// </summary>
    /// <param name="during">How long to watch, in real time.</param>
    /// <param name="matches">Selects the messages that count. By default all do.</param>
    /// <exception cref="RocketMQTestServerException">
    /// The topic has a matching message or is unknown, or all brokers of a broker group are stopped or paused.
    /// </exception>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="during"/> is negative.</exception>
    public Task ExpectNoMessagesAsync(
        string topic, TimeSpan during, Func<RocketMQReceivedMessage, bool>? matches = null, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(during, TimeSpan.Zero);
        return _view.ExpectNoneAsync(FullName(topic), during, matches ?? (static _ => true), cancellationToken);
    }

    /// <summary>Returns the messages in a consumer group's dead-letter queue, oldest first.</summary>
    /// <exception cref="RocketMQTestServerException">
    /// The group is unknown, or all brokers of a broker group are stopped or paused.
    /// </exception>
    public Task<IReadOnlyList<RocketMQReceivedMessage>> GetDeadLettersAsync(string group, CancellationToken cancellationToken = default) =>
        _view.Messages.GetAsync(TopicNames.Dlq(FullName(group)), cancellationToken);

    /// <summary>Waits until a consumer group has at least <paramref name="count"/> dead letters, and returns all of them.</summary>
    /// <param name="timeout">The default is <see cref="RocketMQTestServerOptions.WaitTimeout"/>, normally 10 seconds.</param>
    /// <exception cref="TimeoutException">Too few dead letters arrived in time.</exception>
    public Task<IReadOnlyList<RocketMQReceivedMessage>> WaitForDeadLettersAsync(
        string group, int count = 1, TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        _view.Messages.WaitForAsync(TopicNames.Dlq(FullName(group)), count, timeout, cancellationToken);

    /// <summary>
    /// Waits until a consumer group has at least <paramref name="count"/> members. Brokers learn of a consumer only once its topic exists,
    /// so call <see cref="CreateTopicAsync(string, int, CancellationToken)"/> first.
    /// </summary>
    /// <param name="timeout">The default is <see cref="RocketMQTestServerOptions.WaitTimeout"/>, normally 10 seconds.</param>
    /// <exception cref="TimeoutException">Too few consumers joined in time.</exception>
    public Task WaitForConsumersAsync(
        string group, int count = 1, TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        _view.WaitForConsumersAsync(FullName(group), count, timeout, cancellationToken);

    /// <summary>
    /// Waits until a topic has at least one message and a consumer group has finished all its messages, including retries. A dead letter
    /// counts as finished, and the call doesn't wait for delayed messages that aren't due. It doesn't move the clock;
    /// <see cref="RunRetriesAsync"/> does.
    /// </summary>
    /// <param name="timeout">The default is <see cref="RocketMQTestServerOptions.WaitTimeout"/>, normally 10 seconds.</param>
    /// <exception cref="TimeoutException">
    /// The group didn't finish in time. The exception lists the pending messages and the group's members.
    /// </exception>
    public Task WaitUntilConsumedAsync(
        string topic, string group, TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        _view.Messages.UntilConsumedAsync(FullName(topic), FullName(group), timeout, cancellationToken);

    /// <summary>
    /// Waits until a consumer group has finished all messages of a topic, and moves the brokers' clock forward to each retry so that the
    /// test doesn't wait for retry delays. An ordered consumer that times its own retries still waits in real time.
    /// </summary>
    /// <param name="timeout">The default is <see cref="RocketMQTestServerOptions.WaitTimeout"/>, normally 10 seconds.</param>
    /// <returns>The group's dead letters.</returns>
    /// <exception cref="TimeoutException">The group didn't finish in time, or the topic has no message.</exception>
    public async Task<IReadOnlyList<RocketMQReceivedMessage>> RunRetriesAsync(
        string topic, string group, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        await _view.RunRetriesAsync(FullName(topic), FullName(group), timeout, cancellationToken).ConfigureAwait(false);
        return await GetDeadLettersAsync(group, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Waits until the brokers hold at least <paramref name="count"/> messages of a topic for later delivery: delayed and timed messages,
    /// and retries of any group. Call it before <see cref="Advance"/>.
    /// </summary>
    /// <remarks>
    /// A message received in pop mode counts once its consumer has returned it, or after
    /// <see cref="RocketMQTestServerOptions.PopHandlerTime"/>.
    /// </remarks>
    /// <param name="timeout">The default is <see cref="RocketMQTestServerOptions.WaitTimeout"/>, normally 10 seconds.</param>
    /// <exception cref="TimeoutException">The brokers held too few such messages when the time ran out.</exception>
    public Task WaitForDelayedAsync(string topic, int count = 1, TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        _view.WaitForDelayedAsync(FullName(topic), count, timeout, cancellationToken);

    /// <summary>Waits until a broker accepts messages and the name server routes clients to it, and returns that broker.</summary>
    /// <param name="otherThan">
    /// A former leader, such as one that the test has killed. The call then waits for another broker of its group. By default any leader
    /// counts.
    /// </param>
    /// <param name="timeout">The default is <see cref="RocketMQTestServerOptions.WaitTimeout"/>, normally 10 seconds.</param>
    /// <exception cref="TimeoutException">There was no such leader in time. The exception lists the state of each broker.</exception>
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

    /// <summary>
    /// Stops all nodes and deletes the temporary data folder. A folder named in <see cref="RocketMQTestServerOptions.Folder"/> is kept.
    /// </summary>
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
