using System.Collections.Concurrent;
using System.Globalization;
using DotNetCore.CAP;
using DotNetCore.CAP.Internal;
using DotNetCore.CAP.Messages;
using DotNetCore.CAP.Monitoring;
using DotNetCore.CAP.Persistence;
using Microsoft.Extensions.DependencyInjection;

namespace RocketAspire.TestSupport;

/// <summary>CAP's storage for tests that need no database. It can fail, as a database does.</summary>
public sealed class MemoryStorage : IDataStorage, IStorageInitializer, ICapOptionsExtension
{
    private readonly ConcurrentDictionary<string, (MediumMessage Message, StatusName Status)> _published = new();
    private long _lastId;

    /// <summary>The storage can't store received messages.</summary>
    public bool IsBroken { get; set; }

    public int Refused { get; private set; }

    public IEnumerable<StatusName> Published => _published.Values.Select(static one => one.Status);

    public void AddServices(IServiceCollection services)
    {
        services.AddSingleton(new CapStorageMarkerService("memory"));
        services.AddSingleton<IDataStorage>(this);
        services.AddSingleton<IStorageInitializer>(this);
    }

    public Task<MediumMessage> StoreMessageAsync(string name, Message content, object? transaction = null)
    {
        var message = New(content);
        _published[message.DbId] = (message, StatusName.Scheduled);
        return Task.FromResult(message);
    }

    public Task ChangePublishStateAsync(MediumMessage message, StatusName state, object? transaction = null)
    {
        _published[message.DbId] = (message, state);
        return Task.CompletedTask;
    }

    public Task<IEnumerable<MediumMessage>> GetPublishedMessagesOfNeedRetry(TimeSpan lookbackSeconds) =>
        Task.FromResult<IEnumerable<MediumMessage>>([
            .. _published.Values.Where(static one => one.Status == StatusName.Failed).Select(static one => one.Message),
        ]);

    public Task<MediumMessage> StoreReceivedMessageAsync(string name, string group, Message content)
    {
        if (!IsBroken) return Task.FromResult(New(content));
        Refused++;
        throw new InvalidOperationException("the database is down");
    }

    public Task StoreReceivedExceptionMessageAsync(string name, string group, string content) => Task.CompletedTask;

    public Task ChangeReceiveStateAsync(MediumMessage message, StatusName state) => Task.CompletedTask;

    public Task<IEnumerable<MediumMessage>> GetReceivedMessagesOfNeedRetry(TimeSpan lookbackSeconds) =>
        Task.FromResult<IEnumerable<MediumMessage>>([]);

    public Task ChangePublishStateToDelayedAsync(string[] ids) => Task.CompletedTask;

    public Task ScheduleMessagesOfDelayedAsync(
        Func<object, IEnumerable<MediumMessage>, Task> scheduleTask, CancellationToken token = default) => Task.CompletedTask;

    public Task<int> DeleteExpiresAsync(string table, DateTime timeout, int batchCount = 1000, CancellationToken token = default) =>
        Task.FromResult(0);

    public Task<int> DeleteReceivedMessageAsync(long id) => Task.FromResult(0);

    public Task<int> DeletePublishedMessageAsync(long id) => Task.FromResult(0);

    public Task<bool> AcquireLockAsync(string key, TimeSpan ttl, string instance, CancellationToken token = default) =>
        Task.FromResult(true);

    public Task ReleaseLockAsync(string key, string instance, CancellationToken token = default) => Task.CompletedTask;

    public Task RenewLockAsync(string key, TimeSpan ttl, string instance, CancellationToken token = default) => Task.CompletedTask;

    public IMonitoringApi GetMonitoringApi() => throw new NotSupportedException();

    public Task InitializeAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public string GetPublishedTableName() => "published";

    public string GetReceivedTableName() => "received";

    public string GetLockTableName() => "lock";

    private MediumMessage New(Message content) => new()
    {
        DbId = Interlocked.Increment(ref _lastId).ToString(CultureInfo.InvariantCulture),
        Origin = content,
        Content = "",
        Added = DateTime.Now,
    };
}
