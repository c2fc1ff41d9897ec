using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Catalog.Kinds;
using ClusterLog.Protocol.Sasl;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Broker.Services;

/// <summary>
/// Words the details of audit events. A detail says what was requested of the event's resource, such as "delete the
/// topic", and never holds a password, verifier, token, secret key or catalog value.
/// </summary>
internal static class AuditDetails
{
    /// <summary>The error code comes first, because a long detail is cut.</summary>
    public static string Failed(string detail, ErrorCode code) => $"failed with {code}: {detail}";

    public static string Disconnected(string detail) => $"the connection closed before the result was known: {detail}";

    /// <summary>How a user logged in: the SASL mechanism, unless it is the internal one.</summary>
    public static string Login(string mechanism) =>
        mechanism == SaslMechanisms.Ticket ? "through a broker's gateway or job" : mechanism;

    /// <summary>Appends the settings, if there are any.</summary>
    public static string With(string detail, IEnumerable<KeyValuePair<string, string>> settings)
    {
        var text = string.Join(", ", settings.Select(Describe));
        return text.Length == 0 ? detail : $"{detail}; set {text}";
    }

    /// <summary>Such as " with 3 partitions". A count of 0 asks for the default or the current value.</summary>
    public static string Counts(string preposition, int partitions, int replicas)
    {
        var counts = List(
            " and ",
            partitions == 0 ? null : HumanFormat.Count(partitions, "partition"),
            replicas == 0 ? null : HumanFormat.Count(replicas, "replica"));
        return counts.Length == 0 ? "" : $" {preposition} {counts}";
    }

    /// <param name="change">A change that has passed validation.</param>
    public static string Of(SecurityChange change) => change.Action switch
    {
        SecurityAction.CreateUser => (change.Verifiers.Count > 0 ? "create the user with" : "create the user without")
            + " a password" + (change.Roles.Count > 0 ? $", and grant {Roles(change)}" : ""),
        SecurityAction.SetPassword => change.Verifiers.Count > 0 ? "change the password" : "remove the password",
        SecurityAction.DeleteUser => "delete the user",
        SecurityAction.GrantRoles => $"grant {Roles(change)}",
        SecurityAction.RevokeRoles => $"revoke {Roles(change)}",
        SecurityAction.DeleteRoles => $"delete {Roles(change)}",
        SecurityAction.AddAcls => $"add {Acls(change)}",
        SecurityAction.RemoveAcls => $"remove {Acls(change)}",
        SecurityAction.SetQuota => $"set the quota: {Describe(change.Quota)}",
        SecurityAction.ClearQuota => "clear the quota",
        SecurityAction.CreateAccessKey => $"create access key {change.KeyId}",
        SecurityAction.DeleteAccessKey => $"delete access key {change.KeyId}",
        _ => throw new ArgumentOutOfRangeException(nameof(change), change.Action, "Clients cannot send this action."),
    };

    /// <param name="change">A change that has passed validation.</param>
    public static string Of(TenantChange change)
    {
        var settings = change.Settings;
        var verb = change.Action switch
        {
            TenantAction.Create => "create",
            TenantAction.Delete => "delete",
            _ => "update",
        };
        var changes = List(
            ", ",
            change.Prefix.Length > 0 ? $"prefix '{change.Prefix}'" : null,
            settings.Administrators switch
            {
                null => null,
                [] => "no administrators",
                var all => $"administrators {string.Join(" and ", all)}",
            },
            Limit(settings.StoredBytes, "stored byte"),
            Limit(settings.Partitions, "partition"),
            Limit(settings.Definitions, "definition"));
        return changes.Length == 0 ? $"{verb} the tenant" : $"{verb} the tenant: {changes}";
    }

    /// <summary>Names the entry by its key only.</summary>
    public static string Of(CatalogChange change) => (change.Action, change.Expected) switch
    {
        (CatalogAction.Put, CatalogChange.Absent) => "create",
        (CatalogAction.Put, CatalogChange.Any) => "create or update",
        (CatalogAction.Put, _) => "update",
        (CatalogAction.Delete, _) => "delete",
        _ => "check the version of",
    } + $" {Describe(change.Entry)}";

    private static string Describe(CatalogEntry entry) =>
        CatalogKinds.Of(entry).Audit?.Invoke(entry.Key) ?? $"the catalog entry {entry.Key}";

    // An unknown setting may be another product's, such as a password, so its value is omitted.
    private static string Describe(KeyValuePair<string, string> setting) =>
        TopicDescriptors.Table.Find(setting.Key) is not null
        || KafkaTopicSettings.FindGiven(setting.Key) is not null
        || SubscriptionDescriptors.Table.Find(setting.Key) is not null
            ? $"{setting.Key}={setting.Value}"
            : $"the unknown setting '{PrintableText.Shorten(setting.Key)}'";

    private static string Describe(Quota quota) => quota == default ? "no limit changes" : List(
        ", ",
        Limit(quota.ProduceBytesPerSecond, "produced byte", " per second"),
        Limit(quota.FetchBytesPerSecond, "fetched byte", " per second"),
        Limit(quota.RequestsPerSecond, "request", " per second"),
        Limit(quota.Connections, "connection"));

    private static string Roles(SecurityChange change) =>
        (change.Roles.Count == 1 ? "role " : "roles ") + string.Join(", ", change.Roles);

    private static string Acls(SecurityChange change) =>
        $"{HumanFormat.Count(change.Acls.Count, "ACL")}: {string.Join("; ", change.Acls)}";

    private static string? Limit(long? limit, string noun, string period = "") => limit switch
    {
        null => null,
        0 => $"unlimited {noun}s{period}",
        { } count => $"at most {HumanFormat.Count(count, noun)}{period}",
    };

    private static string List(string separator, params string?[] parts) =>
        string.Join(separator, parts.OfType<string>());
}
