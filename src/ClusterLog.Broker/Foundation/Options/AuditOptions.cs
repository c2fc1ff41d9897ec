namespace ClusterLog.Broker.Foundation.Options;

/// <summary>The audit trail. Give every broker the same values.</summary>
internal sealed class AuditOptions
{
    [Setting("Record logins, denials and administrative changes in the log and the audit topic.")]
    public bool Enabled { get; set; }

    /// <summary>The controller's value applies.</summary>
    [Setting("How long the audit topic keeps events.", Min = "1 h", Max = "87600 h")]
    public TimeSpan Retention { get; set; } = TimeSpan.FromDays(90);

    /// <summary>The controller's value applies.</summary>
    [Setting("Size at which the oldest audit events of a category are deleted.", Min = "1 MiB", Max = "1 TiB")]
    public long RetentionBytes { get; set; } = 1L << 30;

    [Setting("Maximum events per category that wait for the audit topic. Further events are only logged.",
        Min = "10", Max = "1,000,000")]
    public int EventsBufferedMax { get; set; } = 10_000;
}
