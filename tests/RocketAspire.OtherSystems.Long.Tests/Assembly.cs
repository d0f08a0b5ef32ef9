global using static RocketAspire.TestSupport.TestToken;
using Xunit.Sdk;
using Xunit.v3;

// An emulated cluster takes all cores of a small machine.
[assembly: Parallelization(Mode = ParallelMode.None)]
