namespace RocketAspire.FailoverCheck.Service;

/// <summary>Each design differs from <see cref="Answers503"/> in one place.</summary>
public enum Design
{
    Answers503,
    RetriesThenAnswers503,
    Outbox,
    Ordered,
    Pop,

    /// <summary>A relay of its own leases each row for a minute and keeps its message id, by which the handler skips duplicates.</summary>
    RelaysWithLease,

    /// <summary>A second worker saves each notice through the API.</summary>
    CallsApi,

    SwallowsFailedSend,
    SendsOneWay,
    QueuesInMemory,
    SwallowsFailedFollowUp,
    AcknowledgesBeforeWork,

    /// <summary>Its handler queues each order in memory, and a timer packs them each second.</summary>
    SavesByTimer,

    /// <summary>As <see cref="RelaysWithLease"/>, but with a lease of 15 s and a new id for each attempt.</summary>
    RelaysWithNewId,

    /// <summary>As <see cref="CallsApi"/>, but it only logs a failed call.</summary>
    HidesFailedCall,

    /// <summary>As <see cref="Outbox"/>, but its handler takes each order of a customer for the first one.</summary>
    CoarseKey,

    /// <summary>As <see cref="CoarseKey"/>, but each group takes one tag of the same topic, and only the API has a relay.</summary>
    CoarseKeyInOneTopic,

    /// <summary>Its handler commits and then sends, and skips the retry of a failed send as a duplicate.</summary>
    SkipsRetry,

    /// <summary>Its handler knows only the orders of its own process as duplicates.</summary>
    RemembersInMemory,

    /// <summary>It has two bugs: its API ignores <c>IsAcknowledged</c>, and its handler isn't idempotent.</summary>
    Careless,

    /// <summary>Its handler throws for each order of an outage, until that is a dead letter.</summary>
    GivesUp,

    /// <summary>A right design whose AppHost gives it a group that it doesn't run.</summary>
    RefersToUnusedGroup,

    /// <summary>A right design whose worker needs 100 s for each start after its first parcel.</summary>
    WorkerRestartsSlowly,

    /// <summary>The same for the service that accepts orders.</summary>
    ApiRestartsSlowly,
}
