global using static RocketAspire.TestSupport.TestToken;
using RocketAspire.TestSupport;
using Xunit.Sdk;
using Xunit.v3;

[assembly: AssemblyFixture(typeof(TestClocks))]

// Only in this mode does xunit run BuildStepTests alone.
[assembly: Parallelization(Mode = ParallelMode.All, MaxThreads = 4)]
