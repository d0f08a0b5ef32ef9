namespace RocketAspire.Broker.Roles;

/// <summary>
/// This node's current role in its DLedger group. Other brokers have no such object, because their settings fix their role.
/// </summary>
internal interface IGroupRole
{
    /// <summary>This node doesn't serve as leader any more.</summary>
    event Action? LeadEnded;

    event Action? RegistrantChanged;

    QueueLockGrants LockGrants { get; }

    Registrant Registrant { get; }
}
