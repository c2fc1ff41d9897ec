namespace ClusterLog.Server.Configuration;

/// <summary>The settings of authorization and the audit trail.</summary>
internal static class AuditSettings
{
    private enum Flag
    {
        False,
        True,
    }

    public static IEnumerable<Setting> All() =>
    [
        Setting.Choice("Authorization.Mode", null, "Enforce denies what no ACL allows. Audit only logs it.",
            o => o.Broker.Authorization.Mode, (o, v) => o.Broker.Authorization.Mode = v),
        Setting.Choice("Audit.Enabled", null, "Record logins, denials and administrative changes in the log and the audit topic.",
            o => o.Broker.Audit.Enabled ? Flag.True : Flag.False, (o, v) => o.Broker.Audit.Enabled = v == Flag.True),
        Setting.Time("Audit.Retention", null, "How long the audit topic keeps events.", o => o.Audit.Retention, (o, v) => o.Audit.Retention = v),
        Setting.Bytes("Audit.RetentionBytes", "Size at which the oldest audit events of a category are deleted.",
            o => o.Audit.RetentionBytes, (o, v) => o.Audit.RetentionBytes = v),
        Setting.Number("Audit.EventsBufferedMax", null, "Maximum events per category that wait for the audit topic. Further events are only logged.",
            o => o.Audit.EventsBufferedMax, (o, v) => o.Audit.EventsBufferedMax = v),
    ];
}
