using RocketAspire.Scenarios.Tests.Harness;

namespace RocketAspire.Scenarios.Long.Tests;

/// <summary>The engine with each value of <c>behaveLike</c>, and its proxy. Each class runs beside the others.</summary>
public static class ImitationTests
{
    public sealed class Like49() : EngineTests("4.9", "4.9.8");

    public sealed class Like53() : EngineTests("5.3", "5.3.3");

    public sealed class Like53ThroughProxy() : EngineTests("5.3", "5.3.3", throughProxy: true);

    public sealed class Like55() : EngineTests("5.5", UnrecordedRelease.Name);

    public sealed class Like55ThroughProxy() : EngineTests("5.5", UnrecordedRelease.Name, throughProxy: true);
}
