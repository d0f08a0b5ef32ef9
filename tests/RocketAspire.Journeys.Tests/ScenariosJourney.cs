using RocketAspire.Scenarios.Tests;

namespace RocketAspire.Journeys.Tests;

/// <summary>Each public call of the client has on the engine the result that it had on Apache RocketMQ.</summary>
public sealed class ScenariosJourney() : EngineTests(null, "5.3.3");
