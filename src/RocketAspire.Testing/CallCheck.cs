using System.Net;

namespace RocketAspire.Testing;

/// <summary>Says for the proxy who may call it, by the accounts of its server.</summary>
/// <param name="refuse">Null when the call may pass, else why not.</param>
internal sealed class CallCheck(CallCheck.Refuse refuse, IAsyncDisposable? held = null) : IAsyncDisposable
{
    /// <param name="accessKey">Null: no account is named.</param>
    /// <param name="signature">Null: none.</param>
    /// <param name="signed">What the signature is over.</param>
    /// <param name="needs">Topics and groups, and what is done with them.</param>
    public delegate ValueTask<string?> Refuse(
        string? accessKey, IPAddress remote, string? signature, ReadOnlyMemory<byte> signed, IEnumerable<(
            string Name, bool IsGroup, bool Publish, bool Subscribe)> needs);

    public Refuse RefuseAsync => refuse;

    public ValueTask DisposeAsync() => held?.DisposeAsync() ?? ValueTask.CompletedTask;
}
