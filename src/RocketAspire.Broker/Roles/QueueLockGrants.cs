namespace RocketAspire.Broker.Roles;

/// <summary>Which clients may get queue locks from this node at this moment.</summary>
internal enum QueueLockGrants
{
    /// <summary>None: this node doesn't lead its group.</summary>
    None,

    /// <summary>
    /// Only clients that prove they already hold the locks. This node has just become leader and doesn't know the holders.
    /// </summary>
    ToHolders,

    /// <summary>The first that asks.</summary>
    ToAll,
}
