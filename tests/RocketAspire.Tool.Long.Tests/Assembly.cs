[assembly: AssemblyFixture(typeof(SharedCluster))]
