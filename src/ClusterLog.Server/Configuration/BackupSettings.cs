using ClusterLog.Protocol.Text;

namespace ClusterLog.Server.Configuration;

/// <summary>The settings under <c>Backup</c>.</summary>
internal static class BackupSettings
{
    public static IEnumerable<Setting> All() =>
    [
        Setting.Text("Backup.Location", null, "Turns on scheduled backups to this location, shared by all brokers.",
            o => o.Backup.Location, (o, v) => o.Backup.Location = v).Normalized(HomePath.Expand),
        Setting.Text("Backup.Endpoint", null, "URL of an S3-compatible service. If empty: AWS_ENDPOINT_URL, or AWS.",
            o => o.Backup.Endpoint, (o, v) => o.Backup.Endpoint = v),
        Setting.Text("Backup.Region", null, "S3 region. If empty: AWS_REGION.",
            o => o.Backup.Region, (o, v) => o.Backup.Region = v) with { Form = "a region" },
        Setting.Time("Backup.Interval", null, "Time between scheduled backups.",
            o => o.Backup.Interval, (o, v) => o.Backup.Interval = v),
        Setting.Time("Backup.Offset", null, "Shifts the schedule. Daily backups start this long after midnight UTC.",
            o => o.Backup.Offset, (o, v) => o.Backup.Offset = v),
        Setting.Number("Backup.Keep", null, "How many of this cluster's newest backups to keep.",
            o => o.Backup.Keep, (o, v) => o.Backup.Keep = v),
        Setting.Text("Backup.KeyFile", null, "Key that encrypts scheduled backups, as written by keygen.",
            o => o.Backup.KeyFile, (o, v) => o.Backup.KeyFile = v).Normalized(HomePath.Expand) with { Form = "a file" },
        Setting.Text("Backup.User", null, "The account whose rights scheduled backups use, if authentication is on.",
            o => o.Backup.User, (o, v) => o.Backup.User = v) with { Form = "a user name" },
    ];
}
