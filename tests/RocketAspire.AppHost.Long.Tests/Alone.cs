namespace RocketAspire.AppHost.Long.Tests;

/// <summary>For tests that another AppHost in this process would disturb, or that would disturb it.</summary>
[CollectionDefinition(DisableParallelization = true)]
public sealed class Alone;
