global using static RocketAspire.TestSupport.TestToken;

// Each test starts a cluster of processes: one at a time. Only the collection of those that mostly wait runs beside them.
[assembly: CollectionBehavior(CollectionBehavior.CollectionPerAssembly)]
[assembly: AssemblyFixture(typeof(RocketAspire.TestSupport.Consoles.SharedBrowser))]
