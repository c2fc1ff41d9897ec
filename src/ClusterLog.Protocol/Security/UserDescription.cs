namespace ClusterLog.Protocol.Security;

/// <summary>A user, without credentials.</summary>
/// <param name="Name">Case-sensitive.</param>
/// <param name="Roles">In ordinal order.</param>
/// <param name="HasPassword">False for a user who logs in only by certificate or token.</param>
public sealed record UserDescription(string Name, IReadOnlyList<string> Roles, bool HasPassword);
