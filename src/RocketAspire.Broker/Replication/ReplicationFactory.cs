using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Tables;
using RocketAspire.Remoting;
using RocketAspire.Store;
using RocketAspire.Store.Devices;

namespace RocketAspire.Broker.Replication;

internal static class ReplicationFactory
{
    /// <param name="store">Opened and recovered.</param>
    /// <param name="tables">What slaves copy beside the log.</param>
    /// <param name="isUrgent">Selects the tables whose changes reach slaves at once, instead of after a few milliseconds.</param>
    /// <param name="client">For a slave to reach its master.</param>
    public static IMasterSlaveReplication Create(
        ReplicationOptions options, MessageStore store, IReadOnlyList<IReplicatedTable> tables, Func<IReplicatedTable, bool> isUrgent,
        RemotingClient client, IStorageDevice device, TimeProvider time, ILoggerFactory loggerFactory)
    {
        device.CreateDirectory(options.ConfigDirectory);
        var state = new ReplicationStateFile(ReplicationStateFile.In(options.ConfigDirectory, device));
        var logger = loggerFactory.CreateLogger("RocketAspire.Broker.Replication");
        return options.Role == ReplicationRole.Slave
            ? new SlaveReplication(options, store, tables, state, client, time, logger)
            : new MasterReplication(options, store, tables, state, isUrgent, time, logger);
    }
}
