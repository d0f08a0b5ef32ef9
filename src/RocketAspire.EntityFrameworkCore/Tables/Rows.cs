using System.ComponentModel;

namespace RocketAspire.EntityFrameworkCore.Tables;

// Compiled models need public classes, and EF's proxies need virtual properties. Times are milliseconds since 1970 in UTC, which all
// providers store and compare alike. Migrations of applications contain each name, so a change needs a step in docs/upgrading.md.

/// <summary>The base of the rows of the outbox and the inbox. Only EF and its tools use these classes.</summary>
/// <remarks>A tracked row never changes, so the events that EF's notification strategies demand never occur.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class RocketMQRow : INotifyPropertyChanging, INotifyPropertyChanged
{
    /// <inheritdoc/>
    public event PropertyChangingEventHandler? PropertyChanging
    {
        add { }
        remove { }
    }

    /// <inheritdoc/>
    public event PropertyChangedEventHandler? PropertyChanged
    {
        add { }
        remove { }
    }
}

/// <summary>A message that no broker has acknowledged yet.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public class OutboxRow : RocketMQRow
{
    /// <summary>The database counts it up. It orders the messages of a key.</summary>
    public virtual long Id { get; set; }

    /// <summary>The name of the connection to the cluster.</summary>
    public virtual required string Connection { get; set; }

    /// <summary>Positive. Odd: the hash of the topic and the sharding key. Even: a random number, for a message without a key.</summary>
    public virtual long KeyHash { get; set; }

    /// <summary>
    /// 0, or <see cref="KeyHash"/> once this row or an earlier one of its key has failed, or the relay has paused its topic. It never
    /// becomes 0 again. While brokers refuse the row's delay, it is 2^62, which exceeds each hash, plus the time of delivery.
    /// </summary>
    public virtual long HeldKey { get; set; }

    public virtual required string MessageId { get; set; }

    public virtual required string Topic { get; set; }

    /// <summary>The other members of the message, as JSON.</summary>
    public virtual required string Headers { get; set; }

    public virtual required byte[] Body { get; set; }

    /// <summary>The size of the headers and the body in memory.</summary>
    public virtual int SizeBytes { get; set; }

    public virtual long CreatedAtMs { get; set; }

    /// <summary>The number of failed sends.</summary>
    public virtual int Attempts { get; set; }

    public virtual long RetryAtMs { get; set; }

    public virtual string? Error { get; set; }

    /// <summary>The last failure won't pass by itself.</summary>
    public virtual bool IsRefused { get; set; }

    /// <summary>No column: the id that the application has chosen, and the headers without time and trace.</summary>
    internal string? Fingerprint { get; init; }
}

/// <summary>Names the relay that sends the messages of a connection. Other rows record queues and the start of a relay.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public class OutboxLeaseRow : RocketMQRow
{
    public virtual required string Connection { get; set; }

    /// <summary>Null: no relay is sending.</summary>
    public virtual string? Owner { get; set; }

    /// <summary>Grows with each renewal.</summary>
    public virtual long Version { get; set; }
}

/// <summary>A key that a consumer group has handled.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public class InboxRow : RocketMQRow
{
    /// <summary>The hash of group and key. A collation could take two different keys for equal, but not two different hashes.</summary>
    /// <remarks>A false duplicate would lose a message. The hash also lets keys have any length.</remarks>
    public virtual required string Id { get; set; }

    public virtual required string ConsumerGroup { get; set; }

    /// <summary>The start of the key, for operators.</summary>
    public virtual required string MessageKey { get; set; }

    public virtual long HandledAtMs { get; set; }

    public virtual long ExpiresAtMs { get; set; }
}
