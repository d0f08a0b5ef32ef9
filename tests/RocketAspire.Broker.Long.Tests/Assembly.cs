global using static RocketAspire.TestSupport.TestToken;
using Xunit.Sdk;
using Xunit.v3;

// Only in this mode can a test or a class ask to run alone.
[assembly: Parallelization(Mode = ParallelMode.All)]
