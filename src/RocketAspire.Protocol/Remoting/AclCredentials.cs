using System.Security.Cryptography;
using System.Text;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client;

/// <summary>An account of ACL 1.0, as a client has it: what its requests are signed with.</summary>
/// <remarks>
/// Source: https://github.com/apache/rocketmq/tree/rocketmq-all-4.9.8/acl/src/main/java/org/apache/rocketmq/acl/common
/// (AclClientRPCHook, AclUtils, AclSigner)
/// </remarks>
/// <param name="AccessKey">The account's name.</param>
/// <param name="SecretKey">Known to both sides, never sent.</param>
/// <param name="SecurityToken">Sent along when there is one; brokers don't look at it.</param>
public sealed record AclCredentials(string AccessKey, string SecretKey, string? SecurityToken = null)
{
    internal const string AccessKeyField = "AccessKey";
    internal const string SignatureField = "Signature";
    internal const string SecurityTokenField = "SecurityToken";

    /// <summary>When temporary credentials end; null: never, or unknown.</summary>
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>Signs the request as it is now: fields and body are final.</summary>
    internal void Sign(RemotingCommand request)
    {
        request.ExtFields.Add(AccessKeyField, AccessKey);
        request.ExtFields.Add(SecurityTokenField, SecurityToken);
        request.ExtFields.Add(SignatureField, Signature(request, SecretKey));
        // Apache reads an empty value of a binary header as null, and 5.x then signs the word "null".
        foreach (var (_, value) in request.ExtFields.AsSpan())
        {
            if (value.Length == 0) request.SerializeType = SerializeType.Json;
        }
    }

    /// <summary>
    /// HMAC-SHA1, in Base64, over the values of all header fields but the signature, in the order of their names, and the body.
    /// </summary>
    /// <param name="without">A field that isn't signed either.</param>
    internal static string Signature(RemotingCommand request, string secretKey, string? without = null)
    {
        var fields = request.ExtFields.AsSpan().ToArray();
        Array.Sort(fields, static (a, b) => string.CompareOrdinal(a.Key, b.Key));
#pragma warning disable CA5350 // The protocol's own choice.
        using var hmac = IncrementalHash.CreateHMAC(HashAlgorithmName.SHA1, Encoding.UTF8.GetBytes(secretKey));
#pragma warning restore CA5350
        foreach (var (key, value) in fields)
        {
            if (key != SignatureField && key != without) hmac.AppendData(Encoding.UTF8.GetBytes(value));
        }

        hmac.AppendData(request.Body.Span);
        return Convert.ToBase64String(hmac.GetHashAndReset());
    }

    /// <summary>Without the secret, which has no place in a log.</summary>
    public override string ToString() => $"account {AccessKey}";
}
