using RocketAspire.EarlierReleases.Tests.Stores;

namespace RocketAspire.EarlierReleases.Long.Tests;

public sealed class ThirdDLedgerStore() : ReleasedStore(Releases.Third, "dledger", "dledger");

public sealed class ThirdDLedgerStoreTests(ThirdDLedgerStore store) : RetryStoreTests(store), IClassFixture<ThirdDLedgerStore>;

public sealed class FourthDLedgerStore() : ReleasedStore(Releases.Fourth, "dledger", "dledger");

public sealed class FourthDLedgerStoreTests(FourthDLedgerStore store) : RetryStoreTests(store), IClassFixture<FourthDLedgerStore>;

/// <summary>Ran with <c>enableLmq</c>, and has its offsets in <c>lmqConsumerOffset.json</c> too.</summary>
public sealed class FifthMasterSlaveStore() : ReleasedStore(Releases.Fifth, "master-slave", "2m-2s-sync", hasLmq: true);

public sealed class FifthDLedgerStore() : ReleasedStore(Releases.Fifth, "dledger", "dledger");

public sealed class FifthMasterSlaveStoreTests(FifthMasterSlaveStore store) : RetryStoreTests(store), IClassFixture<FifthMasterSlaveStore>;

public sealed class FifthDLedgerStoreTests(FifthDLedgerStore store) : RetryStoreTests(store), IClassFixture<FifthDLedgerStore>;

public sealed class SixthMasterSlaveStore() : ReleasedStore(Releases.Sixth, "master-slave", "2m-2s-sync", hasLmq: true);

public sealed class SixthDLedgerStore() : ReleasedStore(Releases.Sixth, "dledger", "dledger");

public sealed class SixthMasterSlaveStoreTests(SixthMasterSlaveStore store) : RetryStoreTests(store), IClassFixture<SixthMasterSlaveStore>;

public sealed class SixthDLedgerStoreTests(SixthDLedgerStore store) : RetryStoreTests(store), IClassFixture<SixthDLedgerStore>;
