using ClusterLog.Protocol;
using ClusterLog.Protocol.Sasl;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// Sets or removes a user's verifiers for some SCRAM mechanisms, and creates the user if necessary. The others are
/// merged in when the command is applied, so concurrent changes of different mechanisms cannot undo each other.
/// </summary>
/// <param name="ChangeId">As in <see cref="AlterSecurityCommand"/>.</param>
/// <param name="User">The user's name.</param>
/// <param name="Added">At most one per mechanism.</param>
/// <param name="Removed">The user must have a verifier for each.</param>
/// <param name="TenantAdministrator">The user who asked, if its right comes from a tenant; otherwise empty.</param>
[Command(145, Level = FeatureLevel.KafkaTools, Feature = "changing one SCRAM credential")]
internal sealed partial record AlterCredentialsCommand(
    long ChangeId,
    string User,
    IReadOnlyList<ScramVerifier> Added,
    IReadOnlyList<ScramMechanism> Removed,
    string TenantAdministrator = "") : MetadataCommand
{
    public Applied ApplyTo(MetadataSnapshot before)
    {
        if (before.Security.RecentChanges.Contains(ChangeId))
        {
            return Applied.Done(before);
        }

        var account = before.Security.Users.GetValueOrDefault(User);
        foreach (var mechanism in Removed)
        {
            if (account?.FindVerifiers(mechanism) is null or [])
            {
                var name = SaslMechanisms.NameOf(mechanism);
                return Applied.Refuse(before, ErrorCode.UnknownUser, $"User '{User}' has no {name} credential.");
            }
        }

        // PLAIN and HTTP logins check the first verifier, so the newest password goes there.
        var changed = Added.Select(static one => one.Mechanism).Concat(Removed).ToHashSet();
        var kept = (account?.Verifiers ?? []).Where(one => !changed.Contains(one.Mechanism));
        var action = account is null ? SecurityAction.CreateUser : SecurityAction.SetPassword;
        var change = new SecurityChange(action, User) { Verifiers = [.. Added, .. kept] };
        var administrator = TenantAdministrator.Length > 0 ? TenantAdministrator : null;
        return SecurityRules.Alter(before, new(ChangeId, change) { TenantAdministrator = administrator });
    }
}
