[assembly: AssemblyFixture(typeof(RocketAspire.TestSupport.Consoles.SharedBrowser))]
