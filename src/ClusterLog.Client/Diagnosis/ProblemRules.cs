using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.Diagnosis;

/// <summary>Adds the severity and the remedy to a problem that a broker has found itself.</summary>
internal static class ProblemRules
{
    public const string FreeSpaceAdvice = "Enlarge the disk, lower a topic's retention, or delete old records.";
    public const string FreeSpaceCommand = "clusterlog topic trim TOPIC --before -7d";
    public const string RestartCommand = "systemctl restart clusterlog";
    public const string SlowCommand = "clusterlog doctor --timeout 30s";

    /// <summary>
    /// A summary's "{broker}" stands for the broker's id. A command's "{topic}" and "{partition}" stand for the
    /// problem's, and without those the command is left out.
    /// </summary>
    private static readonly Dictionary<string, Remedy> Remedies = new()
    {
        [ProblemKind.DiskFull] = new(
            Severity.Critical, "Broker {broker} has a full disk", FreeSpaceAdvice, FreeSpaceCommand),
        [ProblemKind.DiskStalled] = new(
            Severity.Critical,
            "Broker {broker} has a disk that hangs",
            "Check the volume and the kernel's log on its machine. The broker resumes when the disk does."),
        [ProblemKind.DirectoryFailed] = new(
            Severity.Warning,
            "Broker {broker} has a failed data directory",
            "Mount or replace the disk, and restart the broker on its machine. It copies what it lacks.",
            RestartCommand),
        [ProblemKind.DamagedFiles] = new(
            Severity.Warning,
            "Broker {broker} keeps corrupt files that fill its disk",
            "List them on its machine, and delete them once the other replicas are healthy.",
            "clusterlog-server damaged DATA_DIRECTORY"),
        [ProblemKind.PartitionLost] = new(
            Severity.Critical,
            "Broker {broker} has lost the only replica of a partition",
            "Reattach the disk and restart the broker. If the disk is gone, restore the topic from a backup.",
            RestartCommand),
        [ProblemKind.MetadataCorrupt] = new(
            Severity.Critical,
            "Broker {broker} has a corrupt metadata replica",
            "With a controller, it repairs itself. If most brokers report this, keep all disks and recover.",
            "clusterlog-server recover --help"),
        [ProblemKind.KeyIndexDown] = new(
            Severity.Warning,
            "Broker {broker} cannot look up keys",
            "Check the space and the permissions of its first data directory. The index is then rebuilt."),
        [ProblemKind.ReplicasDiverged] = new(
            Severity.Critical,
            "Replicas have diverged",
            "Compare them, and choose the right one with `clusterlog partition keep`.",
            "clusterlog partition compare {topic} {partition}"),
        [ProblemKind.TooFewCopies] = new(
            Severity.Warning,
            "Topics lack replicas since a recovery",
            "Add brokers in place of the lost ones.",
            "clusterlog broker add --help"),
        [ProblemKind.PathBroken] = new(
            Severity.Warning,
            "A path between brokers is broken",
            "Check the firewalls, routes and advertised addresses on that path. Stop no other broker meanwhile."),
        [ProblemKind.NetworkSlow] = new(
            Severity.Warning,
            "Broker {broker} has a slow link to another broker",
            "Add bandwidth, have producers compress, or lower Replication.CatchUpBytesPerSecondMax."),
        [ProblemKind.ClockWrong] = new(
            Severity.Warning,
            "Broker {broker} cannot confirm its clock",
            "Start the brokers that are down, or repair the time synchronization on its machine. It needs no restart.",
            "timedatectl set-ntp true"),
        [ProblemKind.MoveStuck] = new(
            Severity.Warning,
            "A partition move is stuck",
            "Remove the cause, or cancel the move. `clusterlog partition moves` lists all moves.",
            "clusterlog partition cancel {topic} {partition}"),
        [ProblemKind.MoveBlocked] = new(
            Severity.Warning,
            "A partition move cannot begin",
            "Make room on a disk, or add a broker.",
            "clusterlog partition moves"),
        [ProblemKind.MoveCancelled] = new(
            Severity.Notice, "A partition move was cancelled", "Remove the cause, and start the move again."),
        [ProblemKind.LeaderRacks] = new(
            Severity.Warning,
            "The leader racks do not apply",
            "Give all brokers the same Replication.LeaderRacks, and move replicas into those racks.",
            "clusterlog rebalance --execute"),
        [ProblemKind.DeletedQueueStuck] = new(
            Severity.Warning,
            "A deleted queue cannot pass on its dead letters",
            "The queue's description says how to store them. Deleting it again gives them up."),
        [ProblemKind.CertificateExpired] = new(
            Severity.Critical,
            "Broker {broker} has an expired certificate",
            "New connections fail. Replace Tls.CertificateFile; the broker reloads it without a restart."),
        [ProblemKind.CertificateExpiring] = new(
            Severity.Warning,
            "Broker {broker} needs a new certificate",
            "Replace Tls.CertificateFile, or the CA in Tls.CaFile. The broker reloads them without a restart."),
        [ProblemKind.CertificateReloadFailed] = new(
            Severity.Warning,
            "Broker {broker} cannot load its new TLS files",
            "It still uses the previous ones. Correct the files before it restarts."),
        [ProblemKind.ObjectStoreFailing] = new(
            Severity.Warning,
            "Broker {broker} has errors in tiered storage",
            "Restore access to the store, or do what the evidence says. Records stay on disk until they are uploaded."),
        [ProblemKind.ObjectStoreUnreadable] = new(
            Severity.Critical,
            "Broker {broker} cannot read tiered records",
            "Consumers of old records wait until it can. Restore access to the store, or the object that is named."),
        [ProblemKind.ListenerOpen] = new(
            Severity.Notice,
            "Broker {broker} has an unprotected listener",
            "Other machines can reach it. In production, add those settings and restart the broker."),
        [ProblemKind.SingleReplica] = new(
            Severity.Notice,
            "Some topics have only one replica",
            "Add replicas to those whose records matter.",
            "clusterlog topic alter {topic} --replicas 3"),
        [ProblemKind.UpgradeHeld] = new(
            Severity.Notice,
            "An upgrade is held",
            "Finalize it once you will not roll back. That cannot be undone.",
            "clusterlog cluster upgrade finalize"),
    };

    /// <summary>Null if the problem's kind has no rule.</summary>
    public static Finding? Explain(BrokerStatus broker, HealthProblem problem)
    {
        if (problem.Kind == ProblemKind.NotChecked)
        {
            return NotChecked($"on broker {broker.Id}, {problem.Text}");
        }

        if (problem.Kind == ProblemKind.NotPermitted)
        {
            return NotPermitted(problem.Text);
        }

        if (!Remedies.TryGetValue(problem.Kind, out var remedy))
        {
            return null;
        }

        var subject = problem.Topic.Length > 0 ? new Subject(SubjectType.Topic, problem.Topic) : Subject.Of(broker);
        var summary = remedy.Summary.Replace("{broker}", $"{broker.Id}", StringComparison.Ordinal);
        return new(remedy.Severity, problem.Kind, subject, summary, problem.Text)
        {
            Advice = remedy.Advice,
            Command = FillIn(remedy.Command, problem),
        };
    }

    public static Finding NotChecked(string what) =>
        new(Severity.Warning, ProblemKind.NotChecked, Subject.Cluster, "Part of the cluster was not checked", what)
        {
            Advice = "Mend the findings above first. Upgrade old brokers, and give slow ones more time.",
            Command = SlowCommand,
        };

    public static Finding NotPermitted(string what) =>
        new(Severity.Notice, ProblemKind.NotPermitted, Subject.Cluster, "Your rights do not cover every check", what)
        {
            Advice = "Log in as an admin to check the rest.",
        };

    private static string? FillIn(string? command, HealthProblem problem)
    {
        if (command is null || !command.Contains("{topic}", StringComparison.Ordinal))
        {
            return command;
        }

        if (problem.Topic.Length == 0)
        {
            return null;
        }

        return command
            .Replace("{partition}", $"{problem.Partition}", StringComparison.Ordinal)
            .Replace("{topic}", ShellWord.Quote(problem.Topic), StringComparison.Ordinal);
    }

    private sealed record Remedy(Severity Severity, string Summary, string Advice, string? Command = null);
}
