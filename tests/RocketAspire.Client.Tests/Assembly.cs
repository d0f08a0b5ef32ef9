global using static RocketAspire.Client.Tests.TestMessages;
global using static RocketAspire.TestSupport.TestToken;
using RocketAspire.TestSupport;
using Xunit.Sdk;
using Xunit.v3;

[assembly: AssemblyFixture(typeof(TestClocks))]

// Most tests wait for their clocks, and all clocks run fast at the same moments.
[assembly: Parallelization(Mode = ParallelMode.All, MaxThreads = 20)]
