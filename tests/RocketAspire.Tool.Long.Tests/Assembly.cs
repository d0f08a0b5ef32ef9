global using static RocketAspire.TestSupport.TestToken;

[assembly: AssemblyFixture(typeof(SharedCluster))]
