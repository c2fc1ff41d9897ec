using System.Collections.Immutable;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Accounts;

/// <summary>A user.</summary>
/// <param name="Name">Case-sensitive.</param>
/// <param name="Verifiers">
/// Per mechanism, one for the password as given and at most one more, with the same salt, for its normalized form.
/// Older brokers store both and use the first. None for a user who logs in by certificate or token.
/// </param>
/// <param name="Roles">In ordinal order.</param>
/// <param name="CredentialVersion">The index of the entry that created the user or last changed the password.</param>
[WireRecord]
internal sealed partial record UserAccount(
    string Name, ImmutableArray<ScramVerifier> Verifiers, ImmutableArray<string> Roles, long CredentialVersion)
{
    /// <summary>The index of the entry that created the user; 0 if that was below the gateways' feature level.</summary>
    [WireOptional]
    public long CreatedVersion { get; init; }

    public bool IsAdmin => Roles.Contains(SecurityNames.Admin);

    public ScramVerifier[] FindVerifiers(ScramMechanism mechanism) =>
        [.. Verifiers.Where(verifier => verifier.Mechanism == mechanism)];
}
