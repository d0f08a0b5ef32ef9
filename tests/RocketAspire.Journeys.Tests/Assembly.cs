global using static RocketAspire.TestSupport.TestToken;
using Xunit.Sdk;
using Xunit.v3;

// Each journey starts processes, and gets the machine for itself.
[assembly: Parallelization(Mode = ParallelMode.None)]
