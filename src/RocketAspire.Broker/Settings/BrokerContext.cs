using Microsoft.Extensions.Logging;
using RocketAspire.Store;
using RocketAspire.Store.Devices;

namespace RocketAspire.Broker.Settings;

/// <summary>What nearly every part of one broker works with.</summary>
/// <param name="Device">The disk, for files beside the store's.</param>
internal sealed record BrokerContext(
    BrokerAddress Address, LiveOptions LiveOptions, MessageStore Store, IStorageDevice Device, TimeProvider Time, ILogger Logger);
