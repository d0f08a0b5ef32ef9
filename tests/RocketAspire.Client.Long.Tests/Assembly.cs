using RocketAspire.TestSupport;

[assembly: AssemblyFixture(typeof(TestClocks))]
