global using static RocketAspire.TestSupport.TestToken;
using Xunit.Sdk;
using Xunit.v3;

// The slow tests wait more than they compute, and a few classes have most of them.
[assembly: Parallelization(Mode = ParallelMode.All, MaxThreads = 4)]
