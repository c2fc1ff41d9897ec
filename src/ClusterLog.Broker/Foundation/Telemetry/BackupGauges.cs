using System.Diagnostics.Metrics;

namespace ClusterLog.Broker.Foundation.Telemetry;

/// <summary>The gauges of scheduled backups. They have no values on a broker without a schedule.</summary>
internal sealed class BackupGauges
{
    public BackupGauges(Meter meter, string prefix)
    {
        Create("backup.age", "s", "Time since the last good scheduled backup started; +Inf if there is none.",
            static figures => figures.AgeSeconds);
        Create("backup.interval", "s", "The configured time between scheduled backups.",
            static figures => figures.IntervalSeconds);
        Create("backup.failures", "{run}", "Consecutive failed runs of the backup schedule.",
            static figures => figures.Failures);

        void Create(string name, string unit, string description, Func<BackupFigures, double> select) =>
            meter.CreateObservableGauge(prefix + name, () => Measure(select), unit, description);
    }

    /// <summary>Set by the server's scheduler. Called at each scrape; must not block.</summary>
    public Func<BackupFigures?> Read { get; set; } = static () => null;

    private Measurement<double>[] Measure(Func<BackupFigures, double> select) =>
        Read() is { } figures ? [new(select(figures))] : [];
}

/// <summary>The values of <see cref="BackupGauges"/>.</summary>
internal sealed record BackupFigures(double AgeSeconds, double IntervalSeconds, int Failures);
