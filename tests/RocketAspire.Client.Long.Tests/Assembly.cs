global using static RocketAspire.TestSupport.TestToken;
using RocketAspire.TestSupport;

[assembly: AssemblyFixture(typeof(TestClocks))]
