global using static RocketAspire.TestSupport.TestToken;
using Xunit.Sdk;
using Xunit.v3;

// Only in this mode does xunit run BuildStepTests alone.
[assembly: Parallelization(Mode = ParallelMode.All, MaxThreads = 4)]
