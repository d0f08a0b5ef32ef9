namespace RocketAspire.Testing;

/// <summary>An account with which a client signs its requests to a test server. By default it may use all topics and groups.</summary>
/// <param name="AccessKey">The account's name. It needs at least 7 characters, or the server doesn't start.</param>
/// <param name="SecretKey">The key that signs requests. It also needs at least 7 characters.</param>
public sealed record RocketMQTestAccount(string AccessKey, string SecretKey)
{
    private static readonly IReadOnlyList<string> All = ["*"];

    /// <summary>The topics that the account may send to. The default is <c>*</c>, which means all.</summary>
    public IReadOnlyList<string> SendsTo { get; init; } = All;

    /// <summary>The topics that the account may consume. The default is <c>*</c>, which means all.</summary>
    public IReadOnlyList<string> Consumes { get; init; } = All;

    /// <summary>The consumer groups that the account may join. The default is <c>*</c>, which means all.</summary>
    public IReadOnlyList<string> Groups { get; init; } = All;

    /// <summary>Returns a text with the access key. It omits the secret key, so it is safe to log.</summary>
    public override string ToString() => $"account {AccessKey}";
}
