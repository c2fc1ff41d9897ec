namespace ClusterLog.Broker.Foundation.Options;

/// <summary>
/// Scheduled backups, which the server runs. Every broker that has a location needs the same settings.
/// </summary>
internal sealed class BackupOptions
{
    [Setting("Turns on scheduled backups to this location, shared by all brokers.", Text = TextRewrite.Location)]
    public string Location { get; set; } = "";

    [Setting("URL of the S3 or Azure Blob service. If empty: that in the environment, or the cloud's own.")]
    public string Endpoint { get; set; } = "";

    [Setting("S3 region. If empty: AWS_REGION.", Form = "a region")]
    public string Region { get; set; } = "";

    [Setting("Time between scheduled backups.", Min = "10 s", Max = "720 h")]
    public TimeSpan Interval { get; set; } = TimeSpan.FromHours(24);

    /// <summary>It counts from the multiples of Interval in Unix time.</summary>
    [Setting("Shifts the schedule. Daily backups start this long after midnight UTC.", Min = "0 s", Max = "720 h")]
    public TimeSpan Offset { get; set; }

    [Setting("How many of this cluster's newest backups to keep.", Min = "1", Max = "1,000")]
    public int Keep { get; set; } = 7;

    [Setting("Key that encrypts scheduled backups, as written by keygen.", Text = TextRewrite.File)]
    public string KeyFile { get; set; } = "";

    [Setting("The account whose rights scheduled backups use, if authentication is on.", Form = "a user name")]
    public string User { get; set; } = "admin";
}
