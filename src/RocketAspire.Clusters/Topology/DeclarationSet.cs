using RocketAspire.Client;

namespace RocketAspire.Clusters.Topology;

internal sealed record DeclarationSet(
    IReadOnlyList<DeclaredTopic>? Topics, IReadOnlyList<DeclaredGroup>? Groups, IReadOnlyList<ListedAccount>? Accounts);

/// <summary>An account of a topics file, which never has its secret.</summary>
/// <param name="Permissions">In the form of ACL 2.0; null: the file says nothing about them.</param>
internal sealed record ListedAccount(string Name, bool? IsAdministrator, IReadOnlyList<PolicyEntryInfo>? Permissions);
