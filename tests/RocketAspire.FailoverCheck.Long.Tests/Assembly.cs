global using static RocketAspire.TestSupport.TestToken;
using Xunit.Sdk;
using Xunit.v3;

// The rows of a table mostly wait for timeouts, so they run side by side.
[assembly: Parallelization(Mode = ParallelMode.All)]
