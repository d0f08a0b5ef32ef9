namespace RocketAspire.EntityFrameworkCore.Tables;

// These classes aren't sealed, because EF's proxies refuse a model with a sealed class. Times are milliseconds since 1970 in UTC, which
// all providers store and compare alike. Migrations of applications contain each name, so a change needs a step in docs/upgrading.md.

/// <summary>A message that no broker has acknowledged yet.</summary>
internal class OutboxRow
{
    /// <summary>The database counts it up. It orders the messages of a key.</summary>
    public long Id { get; set; }

    /// <summary>The name of the connection to the cluster.</summary>
    public required string Connection { get; set; }

    /// <summary>Positive. Odd: the hash of the topic and the sharding key. Even: a random number, for a message without a key.</summary>
    public long KeyHash { get; set; }

    /// <summary>0, or <see cref="KeyHash"/> once this row or an earlier one of its key has failed. It never becomes 0 again.</summary>
    public long HeldKey { get; set; }

    public required string MessageId { get; set; }

    public required string Topic { get; set; }

    /// <summary>The other members of the message, as JSON.</summary>
    public required string Headers { get; set; }

    public required byte[] Body { get; set; }

    /// <summary>The size of the headers and the body in memory.</summary>
    public int SizeBytes { get; set; }

    public long CreatedAtMs { get; set; }

    /// <summary>The number of failed sends.</summary>
    public int Attempts { get; set; }

    public long RetryAtMs { get; set; }

    public string? Error { get; set; }

    /// <summary>The last failure won't pass by itself.</summary>
    public bool IsRefused { get; set; }

    /// <summary>No column: the headers without time and trace. Null: the application has chosen the id.</summary>
    internal string? Fingerprint { get; init; }
}

/// <summary>Names the relay that sends the messages of a connection at the moment.</summary>
internal class OutboxLeaseRow
{
    public required string Connection { get; set; }

    /// <summary>Null: no relay is sending.</summary>
    public string? Owner { get; set; }

    /// <summary>Grows with each renewal.</summary>
    public long Version { get; set; }
}

/// <summary>A key that a consumer group has handled.</summary>
internal class InboxRow
{
    /// <summary>The hash of group and key. A collation could take two different keys for equal, but not two different hashes.</summary>
    public required string Id { get; set; }

    public required string ConsumerGroup { get; set; }

    /// <summary>The start of the key, for operators.</summary>
    public required string MessageKey { get; set; }

    public long HandledAtMs { get; set; }

    public long ExpiresAtMs { get; set; }
}
