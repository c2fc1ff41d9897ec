using System.Text.Json;
using ClusterLog.Cli.Terminal;
using ClusterLog.Cli.Tests.Support;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Tests.Output;

public sealed class StatusTests
{
    [Fact]
    public async Task Status_EqualReplicas_TakeALineEachGroup()
    {
        var (exitCode, output) = await RunAsync(NewStatus(Group(1, Replica(1), Replica(2), Replica(3))));
        Assert.Equal(ExitCode.Success, exitCode);
        Assert.Equal(
            """
            Cluster test: healthy

            Partitions: 1; leaderless: 0, under-replicated: 0, failed: 0, lost: 0, unreachable: 0; maximum follower lag: 0 entries, 0 B

            BROKER  CLIENTS         PEERS           HTTP            RACK  VERSION  UPTIME      STATE
            1       127.0.0.1:9401  127.0.0.1:9501  127.0.0.1:9601  -     0.1.0    2 min 05 s  up
            2       127.0.0.1:9402  127.0.0.1:9502  127.0.0.1:9602  -     0.1.0    2 min 05 s  controller
            3       127.0.0.1:9403  127.0.0.1:9503  127.0.0.1:9603  -     0.1.0    2 min 05 s  up

            PARTITION   LEADER  TERM  REPLICA  LAST INDEX  LAST OFFSET  CHECKSUM  LAG  LAG SIZE     SIZE  STATE
            (metadata)  2          4  1,2,3            12            -  00000000    0       0 B      0 B  in sync
            orders/0    1          4  1,2,3            12           99  0000abcd    0       0 B  1.20 MB  in sync

            """.ReplaceLineEndings("\n"),
            output);
    }

    [Fact]
    public async Task Status_ReplicaBehind_IsShownAndIsNoFailure()
    {
        var (exitCode, output) = await RunAsync(
            NewStatus(Group(1, Replica(1), Replica(2) with { NextOffset = new(90), Lag = 3, Checksum = 7 })));
        Assert.Equal(ExitCode.Success, exitCode);
        Assert.Contains("\norders/0    1          4  1 follower", output, StringComparison.Ordinal);
        Assert.Contains("behind", output, StringComparison.Ordinal);
        Assert.Matches(@"2 follower +12 +89  00000007 +3", output);
    }

    [Theory]
    [InlineData("differ", "1 partition with diverged replicas")]
    [InlineData("failed", "1 partition with a failed replica")]
    [InlineData("leaderless", "1 partition without a leader")]
    public async Task Status_GroupThatIsUnwell_ExitsWithOne(string state, string problem)
    {
        var group = state switch
        {
            "differ" => Group(1, Replica(1), Replica(2) with { Checksum = 0xabce }),
            "failed" => Group(1, Replica(1), Replica(2) with { Role = ReplicaRole.Failed }),
            _ => Group(1, Replica(1), Replica(2)) with { Leader = null },
        };
        var (exitCode, output) = await RunAsync(NewStatus(group));
        Assert.Equal(ExitCode.Failed, exitCode);
        Assert.StartsWith($"Cluster test: {problem}\n", output, StringComparison.Ordinal);
        Assert.Contains(state, output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Status_MetadataLogWithoutALeader_IsNotCountedAsAPartition()
    {
        var status = NewStatus(Group(1, Replica(1)));
        var (_, output) = await RunAsync(status with { Groups = [status.Groups[0] with { Leader = null }] });
        Assert.StartsWith("Cluster test: metadata log without a leader\n", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Status_BrokerThatDoesNotAnswer_IsNamedWithItsReason()
    {
        var status = NewStatus(Group(1, Replica(1)));
        var gone =
            status.Brokers[2] with { IsReachable = false, Version = null, Uptime = null, Error = "connection refused" };
        var (exitCode, output) = await RunAsync(status with { Brokers = [status.Brokers[0], status.Brokers[1], gone] });
        Assert.Equal(ExitCode.Failed, exitCode);
        Assert.StartsWith("Cluster test: 1 broker unreachable\n", output, StringComparison.Ordinal);
        Assert.Contains("unreachable: connection refused", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Status_GroupWithoutReplicas_IsNoError()
    {
        var (_, output) = await RunAsync(NewStatus(Group(1) with { Leader = null }));
        Assert.Contains("leaderless", output, StringComparison.Ordinal);
        (_, output) = await RunAsync(NewStatus(Group(1)));
        Assert.Contains("orders/0", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Status_Replicas_ShowsEachOnItsLine()
    {
        var (_, output) = await RunAsync(
            NewStatus(Group(1, Replica(1) with { Role = ReplicaRole.Leader }, Replica(2))), "--replicas");
        Assert.Contains("1 leader", output, StringComparison.Ordinal);
        Assert.Contains("2 follower", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Status_PreCandidate_IsShownAsACandidate()
    {
        var group = Group(1, Replica(1) with { Role = ReplicaRole.PreCandidate }) with { Leader = null };
        Assert.Contains(" 1 candidate ", (await RunAsync(NewStatus(group))).Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Status_Json_HasTheDocumentedFields()
    {
        var (exitCode, output) = await RunAsync(
            NewStatus(Group(1, Replica(1), Replica(2) with { Checksum = 1 })), "--output", "json");
        Assert.Equal(ExitCode.Failed, exitCode);
        using var json = JsonDocument.Parse(output);
        var root = json.RootElement;
        Assert.Equal(["clusterId", "controllerId", "isHealthy", "problems", "totals", "brokers", "groups", "groupsLeftOut", "unanswered"], Names(root));
        Assert.False(root.GetProperty("isHealthy").GetBoolean());
        Assert.Equal(
            [
                "id", "address", "peerAddress", "httpAddress", "isReachable", "version", "uptimeSeconds", "error",
                "rack", "state", "isReady", "reasons",
            ],
            Names(root.GetProperty("brokers")[0]));
        var group = root.GetProperty("groups")[1];
        Assert.Equal(
            [
                "groupId", "topic", "partition", "leader", "term", "state", "replicas", "isUnderReplicated", "ledSeconds",
                "leaderlessSeconds", "followers",
            ],
            Names(group));
        Assert.Equal(
            [
                "partitions", "leaderless", "underReplicated", "failed", "lost", "unanswered", "entriesBehind", "bytesBehind",
                "leaderlessSeconds",
            ],
            Names(root.GetProperty("totals")));
        Assert.Equal("differ", group.GetProperty("state").GetString());
        var replica = group.GetProperty("replicas")[1];
        Assert.Equal(
            [
                "brokerId",
                "role",
                "commitIndex",
                "appliedIndex",
                "lastIndex",
                "lastOffset",
                "nextOffset",
                "lag",
                "checksum",
                "sizeBytes",
            ],
            Names(replica));
        Assert.Equal("00000001", replica.GetProperty("checksum").GetString());
        Assert.Equal(99, replica.GetProperty("lastOffset").GetInt64());
        Assert.Equal(
            JsonValueKind.Null,
            root.GetProperty("groups")[0].GetProperty("replicas")[0].GetProperty("lastOffset").ValueKind);
    }

    [Fact]
    public async Task Status_FollowerAway_IsUnderReplicatedWithWhatItLacks_AndIsNoFailure()
    {
        var group = Group(1, Replica(1) with { Role = ReplicaRole.Leader }) with
        {
            Followers = [new(new BrokerId(2), true, false, 1234, 5_600_000), new(new BrokerId(3), false, false, 0, 0)],
        };
        var (exitCode, output) = await RunAsync(NewStatus(group));
        Assert.Equal(ExitCode.Success, exitCode);
        Assert.StartsWith("Cluster test: healthy, but under-replicated: do not stop", output, StringComparison.Ordinal);
        Assert.Contains("under-replicated: 1, ", output, StringComparison.Ordinal);
        Assert.Contains("maximum follower lag: 1,234 entries, 5.60 MB", output, StringComparison.Ordinal);
        Assert.Matches(@"2 unreachable .* 1234 +5.60 MB", output);
        Assert.Matches(@"1.20 MB  under-replicated\n", output);
        var (_, json) = await RunAsync(NewStatus(group), "--output", "json");
        var first = JsonDocument.Parse(json).RootElement.GetProperty("groups")[1];
        Assert.True(first.GetProperty("isUnderReplicated").GetBoolean());
        Assert.Equal(5_600_000, first.GetProperty("followers")[0].GetProperty("bytesBehind").GetInt64());

        // One that does not vote yet is not missed.
        var (_, learning) = await RunAsync(NewStatus(group with { Followers = [group.Followers[1]] }));
        Assert.Contains("under-replicated: 0, ", learning, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Status_Leaderless_SaysSinceWhen()
    {
        var group = Group(1, Replica(1)) with { Leader = null, LeaderlessFor = TimeSpan.FromSeconds(200) };
        var (exitCode, output) = await RunAsync(NewStatus(group));
        Assert.Equal(ExitCode.Failed, exitCode);
        Assert.Contains("leaderless: 1 (for up to 3 min 20 s)", output, StringComparison.Ordinal);
        Assert.Contains("leaderless for 3 min 20 s\n", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Status_Brokers_ShowRackStateAndReadiness()
    {
        var status = NewStatus(Group(1, Replica(1)));
        var draining = status.Brokers[0] with { Rack = "r1", IsDraining = true, IsReady = true };
        var starting = status.Brokers[1] with { IsReady = false, Reasons = ["2 of 9 replicas are catching up"] };
        var lossy = status.Brokers[2] with { IsReady = true, Reasons = ["orders/7 is lost"], LostPartitions = 1 };
        var (exitCode, output) = await RunAsync(status with { Brokers = [draining, starting, lossy] });
        Assert.Equal(ExitCode.Failed, exitCode);
        Assert.StartsWith("Cluster test: 1 partition lost\n", output, StringComparison.Ordinal);
        Assert.Matches(@"127.0.0.1:9601  r1 +0.1.0 +2 min 05 s  up, draining\n", output);
        Assert.Contains("controller, not ready: 2 of 9 replicas are catching up\n", output, StringComparison.Ordinal);
        Assert.Contains("up: orders/7 is lost\n", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Status_LargeCluster_ShowsOnlyGroupsThatAreNotWellUnlessAllAreAskedFor()
    {
        var groups = Enumerable.Range(1, 5000).Select(id => Group(id, Replica(1)) with { Partition = id }).ToArray();
        groups[3000] = groups[3000] with { Leader = null };
        for (var i = 4000; i < 4200; i++)
        {
            groups[i] = groups[i] with { Followers = [new(new BrokerId(2), true, false, 1, 1)] };
        }

        var status = NewStatus(groups[0]) with { Groups = groups, Unanswered = [.. Enumerable.Range(0, 150).Select(i => new TopicPartition("gone", i))] };
        var (_, output) = await RunAsync(status);
        Assert.Contains("Partitions: 5,150; leaderless: 1, under-replicated: 200, ", output, StringComparison.Ordinal);
        Assert.Contains("\norders/3001 ", output, StringComparison.Ordinal);
        Assert.Contains("\norders/4099 ", output, StringComparison.Ordinal);
        Assert.DoesNotContain("\norders/4100 ", output, StringComparison.Ordinal);
        Assert.Contains(
            "\n4,900 Raft groups not shown, 101 of them unhealthy; use --all\n", output, StringComparison.Ordinal);
        Assert.Contains("gone/99 and 50 more\n", output, StringComparison.Ordinal);

        var (_, json) = await RunAsync(status, "--output", "json");
        var root = JsonDocument.Parse(json).RootElement;
        Assert.Equal((100, 4900), (root.GetProperty("groups").GetArrayLength(), root.GetProperty("groupsLeftOut").GetInt32()));
        Assert.Equal(5150, root.GetProperty("totals").GetProperty("partitions").GetInt32());
        Assert.Equal(100, root.GetProperty("unanswered").GetArrayLength());

        var (_, all) = await RunAsync(status, "--all");
        Assert.Contains("\norders/4999 ", all, StringComparison.Ordinal);
        Assert.DoesNotContain("not shown", all, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Status_Colours_ChangeNoColumn()
    {
        var status = NewStatus(Group(1, Replica(1), Replica(2)));
        var (_, plain) = await RunAsync(status);
        using var runner =
            new CommandRunner { Cluster = new MemoryCluster { Status = status }, Palette = Palette.Ansi };
        await runner.RunAsync("cluster", "status");
        Assert.Contains("\e[32mhealthy\e[0m", runner.Output, StringComparison.Ordinal);
        Assert.Equal(plain, System.Text.RegularExpressions.Regex.Replace(runner.Output, "\e\\[[0-9]+m", string.Empty));
    }

    [Theory]
    [InlineData(true, null, "xterm", true)]
    [InlineData(true, "1", "xterm", false)]
    [InlineData(true, null, "dumb", false)]
    [InlineData(false, null, "xterm", false)]
    public void Palette_Environment_Decides(bool isTerminal, string? noColor, string term, bool hasColours)
    {
        var palette = Palette.For(isTerminal, name => name switch { "NO_COLOR" => noColor, "TERM" => term, _ => null });
        Assert.Equal(hasColours, palette.Paint(Tone.Good, "x") != "x");
    }

    private static IEnumerable<string> Names(JsonElement element) =>
        element.EnumerateObject().Select(field => field.Name);

    private static async Task<(int ExitCode, string Output)> RunAsync(ClusterStatus status, params string[] options)
    {
        using var runner = new CommandRunner { Cluster = new MemoryCluster { Status = status } };
        var exitCode = await runner.RunAsync(["cluster", "status", .. options]);
        Assert.Empty(runner.Error);
        return (exitCode, runner.Output);
    }

    private static ClusterStatus NewStatus(GroupStatus group) => new(
        "test",
        new BrokerId(2),
        [.. Enumerable.Range(1, 3).Select(id => new BrokerStatus(
            new BrokerId(id),
            $"127.0.0.1:940{id}",
            $"127.0.0.1:950{id}",
            $"127.0.0.1:960{id}",
            true,
            "0.1.0",
            TimeSpan.FromSeconds(125),
            null))],
        [
            new GroupStatus(0, null, 0, new BrokerId(2), 4, [Metadata(1), Metadata(2), Metadata(3)]),
            group,
        ]);

    private static GroupStatus Group(long id, params ReplicaStatus[] replicas) =>
        new(id, "orders", 0, new BrokerId(1), 4, replicas);

    private static ReplicaStatus Replica(int broker) =>
        new(new BrokerId(broker), ReplicaRole.Follower, 12, 12, 12, new Offset(100), 0, 0xabcd, 1_200_000);

    private static ReplicaStatus Metadata(int broker) =>
        new(new BrokerId(broker), ReplicaRole.Follower, 12, 12, 12, Offset.Zero, 0, 0, 0);
}
