using System.IO.MemoryMappedFiles;

namespace RocketAspire.OutboxBench.Services;

/// <summary>Counts the orders without a parcel in shared memory, because one instance may place an order and another pack it.</summary>
public sealed class OpenOrders : IDisposable
{
    private readonly MemoryMappedFile _file;
    private readonly MemoryMappedViewAccessor _slots;
    private readonly InstanceSettings _settings;
    private readonly Lock _lock = new();

    internal OpenOrders(InstanceSettings settings)
    {
        _settings = settings;
        var stream = new FileStream(PathOf(settings), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.ReadWrite);
        var size = settings.InstanceCount * sizeof(int);
        _file = MemoryMappedFile.CreateFromFile(stream, null, size, MemoryMappedFileAccess.ReadWrite, HandleInheritability.None, false);
        _slots = _file.CreateViewAccessor();
    }

    internal int Count => Enumerable.Range(0, _settings.InstanceCount).Sum(index => _slots.ReadInt32(index * sizeof(int)));

    internal static string PathOf(InstanceSettings settings) => Path.Combine(Path.GetTempPath(), $"{settings.Name}.open-orders");

    internal void Open() => Add(1);

    /// <summary>The work of each contestant's handler.</summary>
    internal void Pack(ShopDb db, OrderPlaced placed)
    {
        db.Add(new Parcel(Guid.CreateVersion7(), placed.OrderId));
        Add(-1);
    }

    public void Dispose()
    {
        _slots.Dispose();
        _file.Dispose();
    }

    // Each instance writes only its own slot.
    private void Add(int change)
    {
        var position = _settings.Index * sizeof(int);
        lock (_lock) _slots.Write(position, _slots.ReadInt32(position) + change);
    }
}
