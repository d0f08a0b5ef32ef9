using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Clients;

/// <summary>Removes clients that disconnected or stopped sending heartbeats, and notifies a group's members of changes.</summary>
internal sealed class ClientHousekeeping(
    ProducerTable producers, ConsumerGroupTable consumers, QueueLockTable locks, SubscriptionGroupTable groups, LiveOptions liveOptions,
    TimeProvider time) : IAsyncDisposable
{
    private static readonly TimeSpan ScanInterval = TimeSpan.FromSeconds(10);

    private ITimer? _timer;

    public void Start()
    {
        consumers.MembersChanged += TellMembers;
        _timer = time.CreateTimer(_ => Scan(), null, ScanInterval, ScanInterval);
    }

    public void OnConnectionClosed(RemotingConnection connection)
    {
        producers.RemoveConnection(connection);
        consumers.RemoveConnection(connection);
    }

    private void Scan()
    {
        var expiry = liveOptions.Current.ClientExpiry;
        producers.RemoveSilent(expiry);
        consumers.RemoveSilent(expiry);
        locks.RemoveExpired();
    }

    public ValueTask DisposeAsync()
    {
        consumers.MembersChanged -= TellMembers;
        return _timer?.DisposeAsync() ?? default;
    }

    private void TellMembers(string group, IReadOnlyList<RemotingConnection> members)
    {
        if (!liveOptions.Current.NotifyConsumerIdsChangedEnable || groups.Peek(group) is { NotifyConsumerIdsChangedEnable: false })
            return;
        foreach (var member in members)
        {
            member.SendOneway(
                RemotingCommand.CreateRequest(RequestCode.NotifyConsumerIdsChanged, new ConsumerGroupRequestHeader(group).ToExtFields())
            );
        }
    }
}
