using Xunit.Sdk;
using Xunit.v3;

// Each test has a cluster for itself, and waits for it more than it computes.
[assembly: Parallelization(Mode = ParallelMode.All)]
