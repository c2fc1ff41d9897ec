namespace ClusterLog.Broker.Foundation.Options;

/// <summary>The audit trail. Give every broker the same values.</summary>
internal sealed class AuditOptions
{
    /// <summary>Whether logins, denials and administrative changes are recorded. Default: false.</summary>
    public bool Enabled { get; set; }

    /// <summary>How long the audit topic keeps events; default 90 d; 1 h to 3,650 d. The controller's value applies.</summary>
    public TimeSpan Retention { get; set; } = TimeSpan.FromDays(90);

    /// <summary>Size at which a category's oldest events are deleted; default 1 GiB; 1 MiB to 1,024 GiB. The controller's value applies.</summary>
    public long RetentionBytes { get; set; } = 1L << 30;

    /// <summary>Maximum events per category that wait for the topic; default 10,000; 10 to 1,000,000. Further events are dropped and counted.</summary>
    public int EventsBufferedMax { get; set; } = 10_000;
}
