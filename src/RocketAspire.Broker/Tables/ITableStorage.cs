using RocketAspire.Store.Devices;

namespace RocketAspire.Broker.Tables;

internal interface ITableStorage
{
    /// <inheritdoc cref="StateFile.ReadAsync{T}"/>
    Task<StateRead<T>> ReadAsync<T>(Func<byte[], T> decode, CancellationToken cancellationToken)
        where T : class;

    /// <inheritdoc cref="StateFile.WriteAsync"/>
    Task WriteAsync(ReadOnlyMemory<byte> json);
}

internal sealed class SingleTableStorage(StateFile file) : ITableStorage
{
    public Task<StateRead<T>> ReadAsync<T>(Func<byte[], T> decode, CancellationToken cancellationToken)
        where T : class => file.ReadAsync(decode, cancellationToken);

    public Task WriteAsync(ReadOnlyMemory<byte> json) => file.WriteAsync(json);
}
