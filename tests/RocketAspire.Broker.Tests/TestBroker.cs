using System.Net;
using System.Text;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Broker.Settings;
using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Store;
using RocketAspire.Store.Devices;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Disks;

namespace RocketAspire.Broker.Tests;

/// <summary>A broker on a free port with its own folder, and a client that speaks to it in raw requests.</summary>
/// <remarks>
/// It belongs to the test that starts it, and runs on that test's <see cref="MessageClock"/>. On a busy machine, a timer, the dispatcher or
/// another test can overtake any step of a test. So a start in a fixture throws, and so does a request from another test. Reads wait for
/// dispatch. A full disk stops dispatch, so a test calls <c>WaitForDispatch</c> before it fills the disk.
/// </remarks>
internal sealed class TestBroker : IAsyncDisposable
{
    public static readonly TimeSpan Long = TimeSpan.FromSeconds(20);

    private readonly TemporaryFolder? _ownFolder;
    private readonly List<RemotingClient> _clients = [];
    private readonly MessageClock _clock = MessageClock.OfTest;
    private readonly TimeProvider _time;

    private TestBroker(EmbeddedBroker node, TemporaryFolder? ownFolder, TimeProvider time)
    {
        Node = node;
        _ownFolder = ownFolder;
        _time = time;
        Client = NewClient();
    }

    public EmbeddedBroker Node { get; }

    public RemotingClient Client { get; }

    public string Address => Node.Address.Text;

    public long NowMs => _time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>The store, once its queues and its index have all confirmed messages.</summary>
    public MessageStore Store
    {
        get
        {
            Node.Store.WaitForDispatch();
            return Node.Store;
        }
    }

    /// <param name="time">
    /// A <see cref="ManualTimeProvider"/> also holds the timers. On the <see cref="TestClock"/>, the date moves too.
    /// </param>
    public static async Task<TestBroker> StartAsync(
        Func<BrokerOptions, BrokerOptions>? change = null, TemporaryFolder? folder = null, IStorageDevice? device = null,
            TimeProvider? time = null, ILoggerFactory? loggerFactory = null)
    {
        time ??= MessageClock.OfTest;
        var own = folder is null ? new TemporaryFolder() : null;
        var port = FreePorts.Next();
        var options = new BrokerOptions
        {
            BrokerName = "broker-a",
            ListenPort = port,
            HaListenPort = port + 1,
            Store = StoreIn((folder ?? own!)["store"]),
        };
        options = change?.Invoke(options) ?? options;
        try
        {
            var node = await EmbeddedBroker.StartAsync(
                options, loggerFactory ?? NullLoggerFactory.Instance, time, device ?? new UnsyncedDevice(), Ct);
            return new TestBroker(node, own, time);
        }
        catch
        {
            own?.Dispose();
            throw;
        }
    }

    public static StoreOptions StoreIn(string root) =>
        new()
        {
            RootDirectory = root,
            CommitLogFileSizeBytes = 16 * 1024 * 1024,
            IndexSlots = 1000,
            IndexEntries = 4000,
        };

    public static BrokerOptions WithSyncFlush(BrokerOptions options) =>
        options with { Store = options.Store with { Flush = FlushMode.Sync } };

    /// <summary>Moves the clock, and returns when the broker has delivered the delayed, timed and popped messages that are due.</summary>
    public async Task AdvanceAsync(long ms)
    {
        RequireOwner();
        Node.Store.WaitForDispatch();
        if (_time is ManualTimeProvider manual) manual.Advance(TimeSpan.FromMilliseconds(ms));
        else Assert.IsType<MessageClock>(_time).Advance(ms);
        await Node.Pending.DeliverDueAsync().WaitAsync(Long, Ct);
    }

    /// <summary>Lets the transaction timeout pass, runs one round of checks, and says whether it asked a producer.</summary>
    public async Task<bool> CheckTransactionsAsync()
    {
        await AdvanceAsync((long)Node.Pending.TransactionTimeout.TotalMilliseconds);
        return await Node.Pending.CheckTransactionsAsync().WaitAsync(Long, Ct);
    }

    /// <summary>Starts a slave of this master, and waits until it has a message and the topic that came with it.</summary>
    public async Task IsFollowedAsync(Func<BrokerOptions, BrokerOptions> change, RemotingClient client)
    {
        await using var slave = await StartAsync(options => change(options with
        {
            ListenPort = FreePorts.Next(),
            HaListenPort = FreePorts.Next(),
            Role = BrokerRole.Slave,
            BrokerId = 1,
        }));
        slave.Follow(this);
        await Eventually.TrueAsync("a message that both have", async () =>
            (await SendAsync(Header("Orders"), [1], client)).Code == ResponseCode.Success
        );
        await Eventually.TrueAsync("the slave to know the topic", () => slave.Node.Tables.Topics.Find("Orders") is not null);
    }

    public RemotingClient NewClient(params IRequestProcessor[] callbacks)
    {
        var client = new RemotingClient(new RemotingClientOptions(), NullLoggerFactory.Instance, callbacks);
        _clients.Add(client);
        return client;
    }

    public RemotingClient ClientOf(AclCredentials account)
    {
        var client = new RemotingClient(new RemotingClientOptions { Credentials = account }, NullLoggerFactory.Instance);
        _clients.Add(client);
        return client;
    }

    public async Task<RemotingCommand> InvokeAsync(int code, ExtFields? fields = null, byte[]? body = null, RemotingClient? client = null)
    {
        RequireOwner();
        if (!IsWrite(code)) Node.Store.WaitForDispatch();
        return await (client ?? Client).InvokeAsync(Address, RemotingCommand.CreateRequest(code, fields, body), Long, Ct);
    }

    public Task<RemotingCommand> InvokeAsync<T>(int code, T header, RemotingClient? client = null)
        where T : class, IRequestHeader<T> => InvokeAsync(code, header.ToExtFields(), null, client);

    public static SendMessageRequestHeader Header(string topic, int queueId = 0, string? properties = null) => new()
    {
        ProducerGroup = "producers",
        Topic = topic,
        QueueId = queueId,
        BornTimestamp = 1_700_000_000_000,
        Properties = properties,
    };

    public static string Properties(params (string Name, string Value)[] pairs) =>
        string.Concat(pairs.Select(static p => $"{p.Name}\u0001{p.Value}\u0002"));

    public Task<RemotingCommand> SendAsync(string topic, string body, int queueId = 0, string? properties = null) =>
        SendAsync(Header(topic, queueId, properties), Encoding.UTF8.GetBytes(body));

    public Task<RemotingCommand> SendAsync(SendMessageRequestHeader header, byte[] body, RemotingClient? client = null) =>
        InvokeAsync(header.Batch ? RequestCode.SendBatchMessage : RequestCode.SendMessageV2, header.ToExtFieldsV2(), body, client);

    public async Task<SendMessageResponseHeader> SentAsync(string topic, string body, int queueId = 0, string? properties = null) =>
        (await SendAsync(topic, body, queueId, properties).SucceedsAsync()).Header<SendMessageResponseHeader>();

    public Task<RemotingCommand> PullAsync(PullMessageRequestHeader header, RemotingClient? client = null) =>
        InvokeAsync(RequestCode.PullMessage, header.ToExtFields(), null, client);

    public static PullMessageRequestHeader PullHeader(
        string topic,
        int queueId = 0,
        long offset = 0,
        string subscription = "*",
        int suspendMs = 0
    ) =>
        new()
        {
            ConsumerGroup = "consumers",
            Topic = topic,
            QueueId = queueId,
            QueueOffset = offset,
            Subscription = subscription,
            SysFlag = PullSysFlag.Subscription | (suspendMs > 0 ? PullSysFlag.Suspend : 0),
            SuspendTimeoutMillis = suspendMs,
        };

    /// <summary>Pulls from the queue's start; fails unless messages were found.</summary>
    public async Task<List<MessageRecord>> PulledAsync(string topic, int queueId = 0, long offset = 0, string subscription = "*")
    {
        var response = await PullAsync(PullHeader(topic, queueId, offset, subscription));
        Assert.Equal((ResponseCode.Success, "FOUND"), (response.Code, response.Remark));
        return MessageRecordCodec.DecodeAll(response.Body);
    }

    /// <summary>Waits for messages that no answer has confirmed, such as a commit by a checker, and gives the queue.</summary>
    public async Task<List<MessageRecord>> ArrivedAsync(string topic, int count, int queueId = 0)
    {
        await Eventually.TrueAsync($"{count} messages in {topic}:{queueId}", () => Node.Store.QueueBounds(topic, queueId).Max >= count);
        return await PulledAsync(topic, queueId);
    }

    public Task<RemotingCommand> PutGroupAsync(SubscriptionGroupConfig group) =>
        InvokeAsync(RequestCode.UpdateAndCreateSubscriptiongroup, null, group.Encode());

    public static CreateTopicRequestHeader TopicHeader(string topic, int queues = 4, int perm = 6) =>
        new() { Topic = topic, ReadQueueNums = queues, WriteQueueNums = queues, Perm = perm };

    public Task CreateTopicAsync(string topic, int queues = 4, int perm = 6, string? attributes = null) =>
        InvokeAsync(RequestCode.UpdateAndCreateTopic, TopicHeader(topic, queues, perm) with { Attributes = attributes }).SucceedsAsync();

    public Task<RemotingCommand> DeleteTopicAsync(string topic) =>
        InvokeAsync(RequestCode.DeleteTopicInBroker, new TopicRequestHeader(topic));

    public Task<RemotingCommand> DeleteGroupAsync(string group, bool withOffsets = true) =>
        InvokeAsync(RequestCode.DeleteSubscriptiongroup, new DeleteSubscriptionGroupRequestHeader(group, withOffsets));

    public Task<RemotingCommand> CommitAsync(string group, string topic, int queueId, long offset) =>
        InvokeAsync(RequestCode.UpdateConsumerOffset, new UpdateConsumerOffsetRequestHeader(group, topic, queueId, offset));

    public void Follow(TestBroker master) => Node.MasterSlave!.OnRegistered(master.Address, master.Node.MasterSlave!.HaServerAddress);

    /// <summary>Tells a group's progress as its consumers do; group and topic are made where they are missing.</summary>
    public async Task CommittedAsync(string group, string topic, int queueId, long offset)
    {
        Node.Tables.Groups.Find(group);
        Node.Tables.Topics.GetOrCreate(topic, TopicConfig.DefaultQueueNums, PermName.ReadWrite, 0);
        await CommitAsync(group, topic, queueId, offset).SucceedsAsync();
    }

    /// <summary>What it tells of itself under a key; null when that isn't there.</summary>
    public async Task<string?> TroubleAsync(string key) =>
        KvTable.Decode((await InvokeAsync(RequestCode.GetBrokerRuntimeInfo)).Body.Span).Table.GetValueOrDefault(key);

    public async Task<RemotingCommand> HeartbeatAsync(
        RemotingClient client,
        string clientId,
        string group,
        params SubscriptionData[] subscriptions
    )
    {
        var heartbeat = new HeartbeatData
        {
            ClientId = clientId,
            Consumers = [new ConsumerData { GroupName = group, Subscriptions = subscriptions }],
            Producers = ["producers"],
        };
        return await InvokeAsync(RequestCode.HeartBeat, null, heartbeat.Encode(), client);
    }

    public static string Text(MessageRecord record) => Encoding.UTF8.GetString(record.Body.Span);

    /// <summary>For tests that append to the store directly.</summary>
    public static MessageRecord Message(string topic, byte[] body, byte[]? properties = null, long bornMs = 0) => new()
    {
        Topic = topic,
        BornTimestamp = bornMs,
        BornHost = new(IPAddress.Loopback, 1),
        StoreHost = new(IPAddress.Loopback, 2),
        Body = body,
        Properties = properties,
    };

    public async ValueTask DisposeAsync()
    {
        foreach (var client in _clients) await client.DisposeAsync();
        await Node.DisposeAsync();
        _ownFolder?.Dispose();
    }

    /// <summary>These requests don't wait for dispatch, because they must work while the queues lag behind the log.</summary>
    private static bool IsWrite(int code) => code
        is RequestCode.SendMessage or RequestCode.SendMessageV2 or RequestCode.SendBatchMessage or RequestCode.ConsumerSendMsgBack
        or RequestCode.EndTransaction or RequestCode.RecallMessage or RequestCode.DeleteTopicInBroker;

    private void RequireOwner()
    {
        if (MessageClock.OfTest != _clock) throw new InvalidOperationException("A broker belongs to one test. Start another one here.");
    }
}
