using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Clusters.Topology;

/// <summary>The content of a topics file. A null list means that the file says nothing about that subject.</summary>
internal sealed record DeclarationSet(
    IReadOnlyList<DeclaredTopic>? Topics, IReadOnlyList<DeclaredGroup>? Groups, IReadOnlyList<ListedAccount>? Accounts);

/// <summary>An account of a topics file, which never has its secret.</summary>
/// <param name="Permissions">In the form of ACL 2.0; null: the file says nothing about them.</param>
internal sealed record ListedAccount(string Name, bool? IsAdministrator, IReadOnlyList<PolicyEntryInfo>? Permissions);
