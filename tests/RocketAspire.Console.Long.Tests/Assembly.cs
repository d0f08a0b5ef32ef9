global using static RocketAspire.TestSupport.TestToken;

[assembly: AssemblyFixture(typeof(RocketAspire.TestSupport.Consoles.SharedBrowser))]
