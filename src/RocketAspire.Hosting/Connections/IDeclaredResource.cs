namespace RocketAspire.Hosting.Connections;

internal interface IDeclaredResource
{
    /// <summary>The keys that its connection string has beside the cluster's.</summary>
    IEnumerable<(string Key, string Value)> Keys { get; }
}
