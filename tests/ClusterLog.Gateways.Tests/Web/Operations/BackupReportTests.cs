using ClusterLog.Protocol.Catalog;
using ClusterLog.Web.Operations;

namespace ClusterLog.Gateways.Tests.Web.Operations;

public sealed class BackupReportTests
{
    private static readonly DateTimeOffset Start = new(2026, 3, 1, 2, 0, 0, TimeSpan.Zero);

    [Fact]
    public void History_ManyLongFailures_StaysBoundedAndKeepsTheLastSuccess()
    {
        var entry = BackupHistory.With(null, Run() with { BackupId = "good" });
        for (var i = 0; i < 2 * BackupHistory.RunsMax; i++)
        {
            var error = new string('é', i < 40 ? 1 : BackupHistory.TextLengthMax);
            entry = BackupHistory.With(entry, Run() with { Error = error });
            Assert.InRange(BackupHistory.Decode(entry).Count, 2, BackupHistory.RunsMax);
            Assert.InRange(entry.Value.Length, 1, 32 << 10);
        }

        var report = BackupReport.Of(BackupHistory.Decode(entry), isScheduled: false, Start);

        Assert.Equal("good", report.LastSuccess?.BackupId);
        Assert.StartsWith("The last run failed", Assert.Single(report.Warnings));
    }

    [Theory]
    [InlineData("[null]")]
    [InlineData("[{}]")]
    [InlineData("text")]
    public void History_Malformed_IsEmpty(string value) =>
        Assert.Empty(BackupHistory.Decode(new(BackupHistory.Key, System.Text.Encoding.UTF8.GetBytes(value))));

    [Fact]
    public void Report_RunThatStopsReporting_TurnsFromRunningToFailed()
    {
        Assert.Equal(BackupState.Running, BackupReport.Of([Run()], false, Start.AddMinutes(1)).Runs[0].State);
        Assert.Equal(BackupState.Failed, BackupReport.Of([Run()], false, Start.AddMinutes(3)).LastFailure?.State);
    }

    [Fact]
    public void Report_ScheduledBackupOlderThanTwoIntervals_Warns()
    {
        List<RecordedBackup> runs = [Run() with { BackupId = "good", Interval = TimeSpan.FromDays(1) }];

        Assert.Empty(BackupReport.Of(runs, isScheduled: true, Start.AddHours(47)).Warnings);
        Assert.Contains("overdue", Assert.Single(BackupReport.Of(runs, true, Start.AddHours(49)).Warnings));
    }

    private static RecordedBackup Run() => new(Guid.NewGuid(), "/backups", Start, Start);
}
