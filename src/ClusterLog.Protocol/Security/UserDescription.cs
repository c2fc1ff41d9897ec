using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Security;

/// <summary>A user, without credentials.</summary>
/// <param name="Name">The user name, which is case-sensitive.</param>
/// <param name="Roles">The user's roles, sorted in ordinal order.</param>
/// <param name="HasPassword">
/// Whether the user has a password. False for a user who authenticates only by certificate or token.
/// </param>
[WireRecord]
public sealed partial record UserDescription(string Name, IReadOnlyList<string> Roles, bool HasPassword);
