namespace RocketAspire.FailoverCheck.Service;

/// <summary>Each design differs from <see cref="Answers503"/> in one place.</summary>
public enum Design
{
    Answers503,
    RetriesThenAnswers503,
    Outbox,
    Ordered,
    Pop,

    SwallowsFailedSend,
    SendsOneWay,
    QueuesInMemory,
    SwallowsFailedFollowUp,
    AcknowledgesBeforeWork,

    /// <summary>It has two bugs: its API ignores <c>IsAcknowledged</c>, and its handler isn't idempotent.</summary>
    Careless,

    /// <summary>Its handler throws for each order of an outage, until that is a dead letter.</summary>
    GivesUp,

    /// <summary>A right design whose worker needs 100 s for each start after its first parcel.</summary>
    WorkerRestartsSlowly,

    /// <summary>The same for the service that accepts orders.</summary>
    ApiRestartsSlowly,
}
