namespace RocketAspire.Samples.CommonBugs;

internal sealed record Order(int Id);

internal sealed record Parcel(int OrderId);

internal sealed record Price(string Article, int Version, int Cents);

/// <summary>Stands for a database that all instances share and that outlives them.</summary>
internal sealed class ShopDatabase
{
    private static readonly TimeSpan RoundTrip = TimeSpan.FromMilliseconds(3);

    private readonly Lock _gate = new();

    public HashSet<int> Orders { get; } = [];

    public List<Parcel> Parcels { get; } = [];

    /// <summary>The keys of the messages that have had their effect.</summary>
    public HashSet<string> Inbox { get; } = [];

    /// <summary>Messages that have yet to be sent.</summary>
    public List<RocketMQMessage> Outbox { get; } = [];

    /// <summary>By order: whether its transaction has committed or was given up.</summary>
    public Dictionary<int, bool> Transactions { get; } = [];

    public Dictionary<string, Price> Prices { get; } = [];

    /// <summary>Runs the statements as one transaction. As with a real database, a cancelled call may have committed.</summary>
    public async Task<T> RunAsync<T>(Func<T> statements, CancellationToken cancellationToken)
    {
        await Task.Delay(RoundTrip, cancellationToken);
        T result;
        RocketMQCrashPoint.Mark("before commit");
        lock (_gate) result = statements();
        RocketMQCrashPoint.Mark("after commit");
        await Task.Delay(RoundTrip, cancellationToken);
        return result;
    }

    /// <summary>An insert into a table with a unique key. False: the parcel was there.</summary>
    public bool AddParcelOnce(int orderId) => !Parcels.Contains(new Parcel(orderId)) && AddParcel(orderId);

    public bool AddParcel(int orderId)
    {
        Parcels.Add(new Parcel(orderId));
        return true;
    }
}
