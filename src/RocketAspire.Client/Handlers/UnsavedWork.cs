namespace RocketAspire.Client.Handlers;

/// <summary>Keeps a delivery from succeeding while its scope has changes that nothing will save.</summary>
internal static class UnsavedWork
{
    private static Action<RocketMQHandlerContext>? _refuse;

    /// <summary>Called by the package for EF Core, which a service without outbox and inbox uses only in its model.</summary>
    /// <param name="refuse">Throws for such changes.</param>
    public static void Enable(Action<RocketMQHandlerContext> refuse) => Volatile.Write(ref _refuse, refuse);

    public static void Refuse(RocketMQHandlerContext call) => Volatile.Read(ref _refuse)?.Invoke(call);
}
