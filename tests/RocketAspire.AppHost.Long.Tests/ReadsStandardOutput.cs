namespace RocketAspire.AppHost.Long.Tests;

/// <summary>All AppHosts in this process share its standard output, so a test that reads it runs beside no other.</summary>
[CollectionDefinition(DisableParallelization = true)]
public sealed class ReadsStandardOutput;
