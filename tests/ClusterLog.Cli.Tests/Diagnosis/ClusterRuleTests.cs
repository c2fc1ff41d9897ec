using System.Reflection;
using ClusterLog.Broker.Hosting.Tls;
using ClusterLog.Cli.Output;
using ClusterLog.Cli.Terminal;
using ClusterLog.Client;
using ClusterLog.Client.Diagnosis;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Messages;
using static ClusterLog.Cli.Tests.Diagnosis.Facts;

namespace ClusterLog.Cli.Tests.Diagnosis;

/// <summary>The rules for brokers, partitions, certificates and backups.</summary>
public sealed class ClusterRuleTests
{
    private static readonly BrokerStatus First = Facts.Broker(1);

    [Fact]
    public void Diagnose_HealthyCluster_FindsNothing() => Assert.Empty(Healthy.Diagnose());

    [Fact]
    public void Diagnose_BrokerDown_NamesTheCauseBeforeItsEffects()
    {
        var facts = WithFirst(First with { IsReachable = false, Error = "refused", Summary = null });
        facts = facts with { Status = facts.Status with { ControllerId = new(1) }, Gaps = [new("links: late")] };

        Assert.Equal("broker-down no-controller partitions-leaderless not-checked", facts.Codes());
        Assert.Equal("127.0.0.1:9401: refused", facts.Diagnose()[0].Evidence);
    }

    [Fact]
    public void Diagnose_SilentControllerThatItsPeersReach_IsNoOutage()
    {
        var facts = WithFirst(First with { IsReachable = false, HasPeers = true, Summary = null });

        Assert.Equal("broker-silent", (facts with { Status = facts.Status with { ControllerId = new(1) } }).Codes());
    }

    [Fact]
    public void Diagnose_EveryKindOfProblem_HasAFindingWithItsCodeAndEvidence()
    {
        var kinds = typeof(ProblemKind).GetFields(BindingFlags.Public | BindingFlags.Static)
            .Select(static field => (string)field.GetRawConstantValue()!);

        Assert.All(kinds, static kind =>
        {
            HealthProblem problem = new(kind, "seen") { Topic = "pay", Partition = 7 };
            var finding = Assert.Single(WithFirst(First with { IsReady = false, Problems = [problem] }).Diagnose());
            Assert.Equal(kind, finding.Code);
            Assert.EndsWith("seen", finding.Evidence, StringComparison.Ordinal);
            Assert.DoesNotContain('{', finding.Summary + finding.Command);
        });
    }

    [Theory]
    [InlineData(ProblemKind.MoveStuck, "pay", "clusterlog partition cancel pay 7")]
    [InlineData(ProblemKind.MoveStuck, "", null)]
    [InlineData(ProblemKind.ReplicasDiverged, "pay", "clusterlog partition compare pay 7")]
    public void Diagnose_ProblemOfAPartition_PutsItInTheCommand(string kind, string topic, string? command)
    {
        var broker = First with { Problems = [new(kind, "") { Topic = topic, Partition = 7 }] };

        Assert.Equal(command, Assert.Single(WithFirst(broker).Diagnose()).Command);
    }

    [Theory]
    [InlineData(ProblemKind.PathBroken, 1)]
    [InlineData(ProblemKind.DiskFull, 3)]
    public void Diagnose_SameTextFromAllBrokers_IsOneFindingUnlessItIsTheirOwn(string kind, int count)
    {
        var brokers = Healthy.Status.Brokers.Select(broker => broker with { Problems = [new(kind, "same")] });

        Assert.Equal(count, Doctor.Diagnose(Healthy.Status with { Brokers = [.. brokers] }).Count);
    }

    [Theory]
    [InlineData(ProblemKind.NotReady, "")]
    [InlineData(ProblemKind.CatchingUp, "")]
    [InlineData("of-a-later-version", "broker-warning")]
    public void Diagnose_ReadyBroker_IgnoresOnlyPassingProblems(string kind, string codes) =>
        Assert.Equal(codes, WithFirst(First with { Problems = [new(kind, "seen")] }).Codes());

    [Fact]
    public void Diagnose_OlderBroker_PassesOnItsReasons()
    {
        var finding = Assert.Single(WithFirst(First with { Reasons = ["a", "b"] }).Diagnose());

        Assert.Equal(("Broker 1 has warnings", "a; b"), (finding.Summary, finding.Evidence));
    }

    [Theory]
    [InlineData(100, false, "")]
    [InlineData(99, false, "disk-low")]
    [InlineData(1, true, "disk-full")]
    public void Diagnose_LittleFreeSpace_IsOneFinding(long free, bool isFull, string codes)
    {
        var broker = First with
        {
            Summary = Totals with { DiskFreeBytes = free },
            Problems = isFull ? [new(ProblemKind.DiskFull, "full")] : [],
        };

        Assert.Equal(codes, WithFirst(broker).Codes());
    }

    [Theory]
    [InlineData(4, "")]
    [InlineData(5, "partitions-leaderless partitions-under-replicated")]
    public void Diagnose_UnhealthyPartitions_CountOnlyAfterAnElectionsTime(int seconds, string codes)
    {
        var time = TimeSpan.FromSeconds(seconds);
        var facts = WithFirst(
            First with { Summary = Totals with { Leaders = 1, UnderReplicated = 1 } },
            new GroupStatus(1, "a", 0, null, 1, []) { LeaderlessFor = time },
            new GroupStatus(2, "b", 0, new(1), 1, []) { LedFor = time, Followers = [new(new(3), true, false, 1, 1)] });

        Assert.Equal(codes, facts.Codes());
    }

    [Fact]
    public void Diagnose_StoppedReplica_NamesItsBroker()
    {
        var finding = Assert.Single(WithFirst(First with { Summary = Totals with { Failed = 1 } }).Diagnose());

        Assert.Equal((Severity.Critical, "replicas on broker 1"), (finding.Severity, finding.Evidence));
    }

    [Fact]
    public void Diagnose_OneBrokerThatOtherMachinesReach_GetsOnlyNotices()
    {
        var broker = First with { Address = "10.0.0.1:9400", Summary = Totals with { Leaders = 6 } };
        var facts = Healthy with { Status = new("test", new(1), [broker], []) };

        Assert.Equal("backup-missing too-few-brokers", facts.Codes());
        Assert.True(DoctorJson.From(facts.Diagnose()).IsHealthy);
    }

    [Theory]
    [InlineData(47, null, "")]
    [InlineData(49, null, "backup-overdue")]
    [InlineData(1, "cannot prune", "backup-failed")]
    public void Diagnose_DailyBackup_IsJudgedByItsAgeAndError(int hours, string? error, string codes)
    {
        var start = Now.AddHours(-hours);
        var run = new RecordedBackup(Guid.Empty, "/backups", start, start)
        {
            BackupId = "1",
            Interval = TimeSpan.FromDays(1),
            Error = error,
        };

        Assert.Equal(codes, (Healthy with { Backups = [run] }).Codes());
    }

    [Theory]
    [InlineData("broker", 14, null, "")]
    [InlineData("broker", 13, null, "certificate-expiring")]
    [InlineData("broker", -1, "bad key", "certificate-expired certificate-reload-failed")]
    [InlineData("ca", -1, null, "certificate-expiring")]
    public void Diagnose_Certificate_IsJudgedByItsDaysLeft(string certificate, int days, string? error, string codes)
    {
        var problems = CertificateProblems.Of([(certificate, Now.AddDays(days).ToUnixTimeSeconds())], error, Now);

        Assert.Equal(codes, WithFirst(First with { Details = new([.. problems], [], []) }).Codes());
    }

    [Fact]
    public void Write_ManyFindingsWithControlCharacters_EscapesThemAndCountsTheRest()
    {
        var finding = new Finding(Severity.Warning, "code", Subject.Cluster, "a\e[2J", "b\nCRITICAL")
        {
            Advice = "c\r",
            Command = "d\e",
        };

        var text = DoctorText.Write([.. Enumerable.Repeat(finding, 12)], Palette.Plain);

        Assert.StartsWith(
            "WARNING a\\u001b[2J [code]\n  Evidence: b\\nCRITICAL\n  Remedy:   c\\r\n  Command:  d\\u001b\n\n",
            text,
            StringComparison.Ordinal);
        Assert.EndsWith(
            "2 more like this; -o json lists all.\n\n0 critical, 12 warnings, 0 notices\n",
            text,
            StringComparison.Ordinal);
    }
}
