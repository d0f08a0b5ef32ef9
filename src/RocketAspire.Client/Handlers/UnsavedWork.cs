namespace RocketAspire.Client.Handlers;

/// <summary>Keeps a delivery from succeeding while its scope has changes that nothing will save.</summary>
internal static class UnsavedWork
{
    /// <summary>
    /// Throws for such changes. The package for EF Core sets it, because a service without outbox and inbox uses that package only in its
    /// model, where it can register no service.
    /// </summary>
    public static Action<RocketMQHandlerContext>? Refuse { get; set; }
}
