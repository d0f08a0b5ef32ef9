using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Logs;
using RocketAspire.Broker.Roles;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Registration;

/// <summary>
/// Keeps this broker known to all name servers: at start as soon as one answers, then every period, and at once when its topics change.
/// </summary>
/// <param name="topics">The topics to register: only committed ones.</param>
/// <param name="role">Says under which id and address a node of a DLedger group registers now; null in other groups.</param>
internal sealed class NameServerRegistration(
    RemotingClient client, RegistrationMessages messages, TopicConfigTable topics, IGroupRole? role, LiveOptions liveOptions,
    TimeProvider time, ILogger logger) : IAsyncDisposable
{
    private static readonly TimeSpan FirstRetry = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan LongestRetry = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan UnregisterTimeout = TimeSpan.FromSeconds(3);

    private readonly List<Member> _members = [.. liveOptions.Current.NameServers.Select(static nameServer => new Member(nameServer))];
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource _first = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TablePacer? _pacer;

    /// <summary>Completes when the first name server has taken this broker.</summary>
    public Task Registered => _first.Task;

    public void Start()
    {
        _pacer = new(topics, RegisterSoon, time);
        if (role is not null) role.RegistrantChanged += RegisterSoon;
        client.ConnectionClosed += OnConnectionClosed;
        foreach (var member in _members) member.Loop = RunAsync(member);
    }

    /// <summary>Registers now instead of at the next period, because the topics or the broker's identity changed.</summary>
    public void RegisterSoon()
    {
        foreach (var member in _members) member.Wake();
    }

    /// <summary>Waits until every name server that answers has what the tables hold now, for at most so long.</summary>
    public async Task FlushAsync(TimeSpan atMost, CancellationToken cancellationToken)
    {
        var version = topics.Version;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(atMost);
        try
        {
            foreach (var member in _members)
            {
                if (member.IsReachable) await member.WaitForAsync(version, limit.Token).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // A slow name server gets it later; the caller's change is safe.
        }
    }

    /// <summary>
    /// Stops registering and unregisters from every name server. A shared address is not unregistered, because the next leader may have
    /// taken it.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        _pacer?.Dispose();
        if (role is not null) role.RegistrantChanged -= RegisterSoon;
        client.ConnectionClosed -= OnConnectionClosed;
        await _stop.CancelAsync().ConfigureAwait(false);
        foreach (var member in _members) await member.Loop.ConfigureAwait(false);
        await Task.WhenAll(
                _members
                    .Where(static member => member is { IsReachable: true, Known.IsShared: false })
                    .Select(member => UnregisterAsync(member.Address, member.Known!))
            )
            .ConfigureAwait(false);
        _stop.Dispose();
    }

    /// <summary>A name server that went away may be back with empty tables: it need not wait for the period to know this broker.</summary>
    private void OnConnectionClosed(string address, RemotingConnection connection)
    {
        foreach (var member in _members)
        {
            if (member.Address == address) member.Wake();
        }
    }

    private async Task RunAsync(Member member)
    {
        var retry = FirstRetry;
        while (!_stop.IsCancellationRequested)
        {
            var wake = member.Arm();
            var done = await RegisterAsync(member).ConfigureAwait(false);
            // A slave without a master registers again soon, because its master may accept writes only after their handshake.
            var settled = done && !messages.WantsMaster;
            var wait = settled ? liveOptions.Current.RegisterNameServerPeriod : retry;
            retry = settled ? FirstRetry : retry * 2 < LongestRetry ? retry * 2 : LongestRetry;
            await wake.WaitAsync(wait, time, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<bool> RegisterAsync(Member member)
    {
        var who = role?.Registrant ?? messages.Configured;
        var snapshot = topics.Snapshot();
        if (who.Term > 0) snapshot = snapshot with { DataVersion = snapshot.DataVersion with { StateVersion = who.Term } };
        try
        {
            var response = await client
                .InvokeAsync(member.Address, messages.Register(who, snapshot), liveOptions.Current.RegisterBrokerTimeout, _stop.Token)
                .ConfigureAwait(false);
            if (response.Code != ResponseCode.Success) return NotRegistered(member, $"code {response.Code}: {response.Remark}");
            messages.Apply(response);
            if (!member.IsReachable) Log.Registered(logger, member.Address);
            var before = member.Known;
            member.Done(snapshot.DataVersion, who);
            // A shared address is not unregistered: the next leader's registration replaces it.
            if (before is { IsShared: false } && before.Text != who.Text)
                await UnregisterAsync(member.Address, before).ConfigureAwait(false);
            _first.TrySetResult();
            return true;
        }
        catch (Exception e) when (e is RemotingConnectException or RemotingTimeoutException or RemotingSendException or FormatException)
        {
            return NotRegistered(member, e.Message);
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }

    private bool NotRegistered(Member member, string reason)
    {
        if (member.Failed()) Log.NotRegistered(logger, member.Address, reason);
        return false;
    }

    private async Task UnregisterAsync(string nameServer, Registrant who)
    {
        try
        {
            await client.InvokeAsync(nameServer, messages.Unregister(who), UnregisterTimeout, CancellationToken.None)
                .ConfigureAwait(false);
        }
        catch (Exception e) when (e is RemotingConnectException or RemotingTimeoutException or RemotingSendException)
        {
            Log.NotUnregistered(logger, nameServer, e.Message);
        }
    }

    private sealed class Member(string address)
    {
        private readonly Lock _gate = new();
        private TaskCompletionSource _wake = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private TaskCompletionSource _progress = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private long _counter = -1;
        private bool _warned;

        public string Address { get; } = address;

        public Task Loop { get; set; } = Task.CompletedTask;

        /// <summary>The identity registered there; null before the first registration. Only the loop writes it.</summary>
        public Registrant? Known { get; private set; }

        public bool IsReachable { get; private set; }

        public Task Arm()
        {
            lock (_gate)
            {
                if (_wake.Task.IsCompleted) _wake = new(TaskCreationOptions.RunContinuationsAsynchronously);
                return _wake.Task;
            }
        }

        public void Wake()
        {
            lock (_gate) _wake.TrySetResult();
        }

        public void Done(DataVersion version, Registrant who)
        {
            lock (_gate)
            {
                IsReachable = true;
                _warned = false;
                _counter = version.Counter;
                Known = who;
                _progress.TrySetResult();
                _progress = new(TaskCreationOptions.RunContinuationsAsynchronously);
            }
        }

        /// <summary>Notes a failure. Returns true only for the first of a series, so that it is logged once.</summary>
        public bool Failed()
        {
            lock (_gate)
            {
                IsReachable = false;
                var first = !_warned;
                _warned = true;
                _progress.TrySetResult();
                _progress = new(TaskCreationOptions.RunContinuationsAsynchronously);
                return first;
            }
        }

        public async Task WaitForAsync(DataVersion version, CancellationToken cancellationToken)
        {
            while (true)
            {
                Task progress;
                lock (_gate)
                {
                    if (_counter >= version.Counter || !IsReachable) return;
                    progress = _progress.Task;
                }

                await progress.WaitAsync(cancellationToken).ConfigureAwait(false);
            }
        }
    }
}
