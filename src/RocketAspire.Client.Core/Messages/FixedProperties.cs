namespace RocketAspire.Client.Messages;

/// <summary>
/// The properties of a message that an outbox sends. Interceptors have set some of them in the publisher's request, and can't replace those
/// in the relay, which has no request.
/// </summary>
internal sealed class FixedProperties(IDictionary<string, string> all, IReadOnlyCollection<string> names)
    : Dictionary<string, string>(all, StringComparer.Ordinal)
{
    public IReadOnlyCollection<string> Names => names;
}
