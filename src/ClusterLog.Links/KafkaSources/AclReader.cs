using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Wire;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Links.KafkaSources;

/// <summary>Reads a Kafka source's ACLs. The result never allows more than they do.</summary>
internal static class AclReader
{
    private const sbyte Any = 1;

    public static async Task<IReadOnlyList<AclEntry>?> ReadAsync(
        BrokerDirectory brokers, ICollection<LinkFinding> findings, CancellationToken cancellationToken)
    {
        var request = new DescribeAclsRequest(Any, null, AclPattern.Any, null, null, Any, AclPermission.Any);
        var response = await brokers.UseAnyAsync(async channel =>
            await channel.VersionOfAsync<DescribeAclsRequest>(cancellationToken) < 0
                ? new DescribeAclsResponse(0, KafkaError.SecurityDisabled, null, [])
                : await channel.AskAsync<DescribeAclsResponse>(
                    request, static one => one.ThrottleMs, cancellationToken));
        switch (response.Error)
        {
            case KafkaError.None:
                var bindings = response.Resources.SelectMany(
                    static resource => resource.Acls,
                    static (on, acl) => new AclBinding(
                        on.Type, on.Name, on.Pattern, acl.Principal, acl.Host, acl.Operation, acl.Permission));
                return Translate(bindings, findings);
            case KafkaError.SecurityDisabled:
                findings.Add(new(FindingSeverity.Info, "acl", "", "The source does not use ACLs."));
                return null;
            case KafkaError.ClusterAuthorizationFailed:
                const string Message = "ACLs are not copied: the link's user needs Describe on the source cluster.";
                findings.Add(new(FindingSeverity.Warning, "acl", "", Message));
                return null;
            default:
                throw new SourceException(
                    $"The source cannot list its ACLs: {KafkaErrorText.Of(response.Error, response.Message)}.");
        }
    }

    public static List<AclEntry> Translate(IEnumerable<AclBinding> bindings, ICollection<LinkFinding> findings)
    {
        var (entries, lostDenies) = (new List<AclEntry>(), new List<AclEntry>());
        foreach (var binding in bindings)
        {
            // What an unknown pattern or permission means is open, so it counts as the widest deny.
            var isPatternKnown = binding.Pattern is AclPattern.Literal or AclPattern.Prefixed;
            var isPermissionKnown = binding.Permission is AclPermission.Allow or AclPermission.Deny;
            var entry = (binding with
            {
                Name = isPatternKnown ? binding.Name : SecurityNames.Any,
                Pattern = isPatternKnown ? binding.Pattern : AclPattern.Literal,
                Permission = isPermissionKnown ? binding.Permission : AclPermission.Deny,
            }).ToEntry();
            var problem = isPatternKnown && isPermissionKnown
                ? FindProblem(entry)
                : "Its pattern type or permission is unknown.";
            if (problem is null)
            {
                entries.Add(entry);
                continue;
            }

            findings.Add(NotCopied(entry.IsDeny ? FindingSeverity.Error : FindingSeverity.Warning, entry, problem));
            if (entry.IsDeny)
            {
                lostDenies.Add(entry);
            }
        }

        var restricted = entries.ToLookup(one => !one.IsDeny && lostDenies.Exists(deny => MayRestrict(deny, one)));
        foreach (var allow in restricted[true])
        {
            findings.Add(NotCopied(FindingSeverity.Error, allow, "A deny rule that cannot be copied may restrict it."));
        }

        return [.. restricted[false]];
    }

    private static LinkFinding NotCopied(FindingSeverity severity, AclEntry entry, string reason) =>
        new(severity, "acl", KafkaErrorText.Printable(Describe(entry)), $"The ACL is not copied. {reason}");

    private static string? FindProblem(AclEntry entry) =>
        Enum.IsDefined(entry.ResourceType) && Enum.IsDefined(entry.Operation)
            ? SecurityValidation.CheckAcl(entry)
            : "ClusterLog has no such operation or type of resource.";

    /// <summary>Like the entry's own text, with Kafka's names for what ClusterLog lacks.</summary>
    private static string Describe(AclEntry entry)
    {
        var operation = (int)entry.Operation switch
        {
            13 => "CreateTokens",
            14 => "DescribeTokens",
            15 => "TwoPhaseCommit",
            _ => Enum.GetName(entry.Operation) ?? "an unknown operation",
        };
        var type = (int)entry.ResourceType switch
        {
            6 => "DelegationToken",
            7 => "User",
            _ => Enum.GetName(entry.ResourceType) ?? "an unknown type of resource",
        };
        var resource = $"{type}{(entry.IsPrefix ? " prefix" : "")} '{entry.ResourceName}'";
        return $"{(entry.IsDeny ? "deny" : "allow")} {entry.Principal} {operation} on {resource} from {entry.Host}";
    }

    private static bool MayRestrict(AclEntry deny, AclEntry allow) =>
        deny.ResourceType == allow.ResourceType
        && (!IsOneUser(deny.Principal) || !IsOneUser(allow.Principal) || deny.Principal == allow.Principal)
        && (deny.ResourceType == AclResourceType.Cluster || Covers(deny, allow) || Covers(allow, deny))
        && (deny.Operation, allow.Operation) switch
        {
            _ when !Enum.IsDefined(deny.Operation) => false,
            (AclOperation.All, _) or (_, AclOperation.All) => true,

            // Most operations imply these.
            (AclOperation.Describe or AclOperation.DescribeConfigs, _) => true,
            _ => deny.Operation == allow.Operation,
        };

    // Any other principal, such as a group, may include anyone.
    private static bool IsOneUser(string principal) =>
        principal.StartsWith(SecurityNames.UserPrefix, StringComparison.Ordinal) && !principal.Contains('*');

    private static bool Covers(AclEntry wide, AclEntry narrow) => wide.ResourceName.Contains('*')
        || (wide.IsPrefix
            ? narrow.ResourceName.StartsWith(wide.ResourceName, StringComparison.Ordinal)
            : narrow.ResourceName == wide.ResourceName);
}
