using System.Text;
using System.Text.Json;
using ClusterLog.Cli.Tests.Support;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Tests.Commands;

public sealed class GroupTests
{
    private static readonly ConsumerGroupMember Member = new(
        "m-1", "", "app", "10.0.0.7", "a", TimeSpan.FromSeconds(45), ["orders"], "", [new("orders", 0), new("orders", 1)], []);

    private static readonly ConsumerGroupPartition[] Partitions =
    [
        new(new("orders", 0), "m-1", new Offset(1200), new Offset(0), new Offset(2434))
        {
            OldestTimestamp = DateTimeOffset.FromUnixTimeSeconds(1_700_000_000),
            TimeLag = TimeSpan.FromSeconds(185),
            CommittedAt = DateTimeOffset.FromUnixTimeSeconds(1_700_000_100),
            Metadata = "résumé",
        },
        new(new("orders", 1), "m-1", null, new Offset(0), new Offset(5)),
        new(new("orders", 2), null, new Offset(10), new Offset(30), new Offset(30)) { TimeLag = TimeSpan.Zero },
        new(new("orders", 3), null, new Offset(100), new Offset(0), new Offset(30)) { TimeLag = TimeSpan.Zero },
        new(new("payments", 0), null, new Offset(7), null, null),
    ];

    [Fact]
    public async Task Describe_AKafkaOnlyName_WorksIfTheGroupExists()
    {
        using var runner = new CommandRunner { Cluster = NewCluster(hasMembers: false).WithGroup("app:billing") };
        Assert.Equal(2, await runner.RunAsync("group", "describe", "app:missing"));
        Assert.Equal(1, await runner.RunAsync("group", "describe", "app:missing", "--any-name"));
        Assert.Equal(0, await runner.RunAsync("group", "describe", "app:billing"));
        Assert.Contains("app:billing", runner.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task List_Groups_AreShownWithTheirMembers()
    {
        using var runner = new CommandRunner { Cluster = NewCluster(hasMembers: true).WithGroup("audit") };
        Assert.Equal(0, await runner.RunAsync("group", "list"));
        Assert.Equal(
            "GROUP    STATE   MEMBERS  COORDINATOR  LAG\n"
            + "billing  stable        1            3    -\n"
            + "audit    empty         0            3    -\n",
            runner.Output);

        using var json = new CommandRunner { Cluster = runner.Cluster };
        Assert.Equal(0, await json.RunAsync("group", "list", "-o", "json"));
        using var document = JsonDocument.Parse(json.Output);
        var group = document.RootElement.GetProperty("groups")[0];
        Assert.Equal("stable", group.GetProperty("state").GetString());
        Assert.Equal(1, group.GetProperty("members").GetInt32());
    }

    [Fact]
    public async Task List_WithoutAny_SaysSo()
    {
        using var runner = new CommandRunner();
        Assert.Equal(0, await runner.RunAsync("group", "list"));
        Assert.Equal("No consumer groups.\n", runner.Output);
    }

    [Fact]
    public async Task Describe_Text_ShowsLagAndWhatIsWrong()
    {
        using var runner = new CommandRunner { Cluster = NewCluster(hasMembers: true) };
        Assert.Equal(0, await runner.RunAsync("group", "describe", "billing"));
        Assert.Equal(
            """
            billing: stable, 1 member, 1,234 records behind, the oldest 3 min 05 s old, nothing committed in 1 partition with records

            MEMBER  INSTANCE  CLIENT  HOST      RACK  SESSION  PARTITIONS  REVOKING
            m-1     -         app     10.0.0.7  a      45.0 s           2         0

            TOPIC     PARTITION  COMMITTED  LATEST   LAG      BEHIND  MEMBER
            orders            0       1200    2434  1234  3 min 05 s  m-1
            orders            1          -       5     -           -  m-1
            orders            2         10      30     0         0 s  -
            orders            3        100      30     0         0 s  -
            payments          0          7       ?     ?           ?  -
            orders/2: 20 unread records already deleted.
            orders/3: committed offset 100 is past the end (30); use `clusterlog group reset`.

            """,
            runner.Output);
    }

    [Fact]
    public async Task Describe_Json_HasNumbersAndNullsForWhatIsNotKnown()
    {
        using var runner = new CommandRunner { Cluster = NewCluster(hasMembers: true) };
        Assert.Equal(0, await runner.RunAsync("group", "describe", "billing", "--output", "json"));
        using var document = JsonDocument.Parse(runner.Output);
        var root = document.RootElement;
        Assert.Equal(1234, root.GetProperty("lag").GetInt64());
        Assert.Equal(185, root.GetProperty("timeLagSeconds").GetDouble());
        Assert.Equal("orders", root.GetProperty("members")[0].GetProperty("assigned")[1].GetProperty("topic").GetString());
        var partitions = root.GetProperty("partitions");
        Assert.Equal(1200, partitions[0].GetProperty("committedOffset").GetInt64());
        Assert.Equal(JsonValueKind.Null, partitions[1].GetProperty("lag").ValueKind);
        Assert.Equal(20, partitions[2].GetProperty("missed").GetInt64());
        Assert.Equal(JsonValueKind.Null, partitions[4].GetProperty("latestOffset").ValueKind);
    }

    [Theory]
    [InlineData("group describe nope", "error: UnknownGroup: Group 'nope' does not exist. See `clusterlog group list`.")]
    [InlineData("group delete billing --yes", "error: GroupNotEmpty: Group 'billing' has 1 members. Stop its consumers first")]
    [InlineData("group reset billing --topic orders --to earliest", "error: GroupNotEmpty:")]
    [InlineData("group reset nope --topic orders --to earliest", "error: UnknownGroup:")]
    public async Task Command_ThatCannotBeDone_FailsAndSaysWhatToDo(string line, string expected)
    {
        using var runner = new CommandRunner { Cluster = NewCluster(hasMembers: true) };
        Assert.Equal(ExitCode.Failed, await runner.RunAsync(line.Split(' ')));
        Assert.StartsWith(expected, runner.Error, StringComparison.Ordinal);
        Assert.Empty(runner.Output);
        Assert.True(runner.Cluster.Groups.ContainsKey("billing"));
    }

    [Fact]
    public async Task Delete_Confirmed_DeletesTheGroup()
    {
        using var refused = new CommandRunner { Cluster = NewCluster(), IsTerminal = true, Input = Text("n\n") };
        Assert.Equal(ExitCode.Failed, await refused.RunAsync("group", "delete", "billing"));
        Assert.True(refused.Cluster.Groups.ContainsKey("billing"));

        using var runner = new CommandRunner { Cluster = refused.Cluster, IsTerminal = true, Input = Text("y\n") };
        Assert.Equal(0, await runner.RunAsync("group", "delete", "billing"));
        Assert.Equal("Deleted group billing.\n", runner.Output);
        Assert.Empty(runner.Cluster.Groups);
    }

    [Fact]
    public async Task Reset_OptionsOfEachKind_AreWhatIsAskedFor()
    {
        var time = new ManualTime();
        var hourAgo = StartPosition.AtTimestamp(time.Now.AddHours(-1));
        await CheckAsync(new() { Topic = "orders", To = StartPosition.Earliest }, "--topic orders --to earliest");
        await CheckAsync(new() { Topic = "orders", To = hourAgo, DryRun = true }, "--topic orders --to -1h --dry-run");
        await CheckAsync(new() { Topic = "orders", To = StartPosition.Latest, Create = true }, "--topic orders --to latest --create");
        await CheckAsync(new() { To = StartPosition.AtOffset(12) }, "--all-topics --to 12");
        await CheckAsync(new() { Topic = "orders", ShiftBy = -100 }, "--topic orders --shift -100");
        Assert.Equal([0, 3], (await ResetAsync(time, "--topic orders --partition 0,3 --shift 1")).Partitions);

        async Task CheckAsync(ResetGroupOptions expected, string options) => Assert.Equal(expected, await ResetAsync(time, options));
    }

    [Fact]
    public async Task Reset_Text_ShowsEachOffsetBeforeAndAfter()
    {
        using var runner = new CommandRunner { Cluster = NewCluster() };
        Assert.Equal(0, await runner.RunAsync("group", "reset", "billing", "--all-topics", "--to", "40"));
        Assert.StartsWith(
            "TOPIC     PARTITION  FROM  TO     BY\norders            0  1200  40  -1160\norders            1     -  40      -\n",
            runner.Output,
            StringComparison.Ordinal);
        Assert.EndsWith("\nSet 5 offsets of group billing.\n", runner.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Reset_DryRunOfAGroupInUse_ShowsWhatIsInTheWay()
    {
        using var runner = new CommandRunner { Cluster = NewCluster(hasMembers: true) };
        Assert.Equal(0, await runner.RunAsync("group", "reset", "billing", "--all-topics", "--to", "40", "--dry-run"));
        Assert.EndsWith(
            "\nNothing was changed: 5 offsets of group billing would be set.\nStop its 1 member first.\n",
            runner.Output,
            StringComparison.Ordinal);

        using var json = new CommandRunner { Cluster = runner.Cluster };
        Assert.Equal(0, await json.RunAsync("group", "reset", "billing", "--all-topics", "--to", "40", "--dry-run", "-o", "json"));
        using var document = JsonDocument.Parse(json.Output);
        Assert.False(document.RootElement.GetProperty("isDone").GetBoolean());
        Assert.Equal(1200, document.RootElement.GetProperty("changes")[0].GetProperty("from").GetInt64());
        Assert.Equal(JsonValueKind.Null, document.RootElement.GetProperty("changes")[1].GetProperty("from").ValueKind);
    }

    [Theory]
    [InlineData("", "Give either --topic or --all-topics.")]
    [InlineData("--topic orders --all-topics --to earliest", "Give either --topic or --all-topics.")]
    [InlineData("--all-topics --partition 1 --to earliest", "--partition needs --topic.")]
    [InlineData("--topic orders", "Give either --to or --shift.")]
    [InlineData("--topic orders --to earliest --shift 1", "Give either --to or --shift.")]
    [InlineData("--all-topics --to earliest --create", "--create needs --topic and --to")]
    [InlineData("--topic orders --to yesterday", "--to must be earliest, latest, an offset")]
    [InlineData("--topic orders --shift 1.5", "--shift must be a whole number, such as 1 or -100; found '1.5'.")]
    [InlineData("--topic orders --to earliest --partition 1,x", "--partition must be comma-separated")]
    public async Task Reset_OptionsThatMakeNoSense_AreAUsageError(string options, string expected)
    {
        using var runner = new CommandRunner { Cluster = NewCluster() };
        Assert.Equal(
            ExitCode.Usage,
            await runner.RunAsync(["group", "reset", "billing", .. options.Split(' ', StringSplitOptions.RemoveEmptyEntries)]));
        Assert.Contains(expected, runner.Error, StringComparison.Ordinal);
        Assert.Null(runner.Cluster.ResetOptions);
    }

    [Fact]
    public async Task ExportAndImport_ThroughAPipe_SetWhatWasCommitted()
    {
        using var export = new CommandRunner { Cluster = NewCluster() };
        Assert.Equal(0, await export.RunAsync("group", "export", "billing"));
        Assert.StartsWith(
            """{"topic":"orders","partition":0,"offset":1200,"time":"2023-11-14T22:13:20.000Z","metadata":"résumé"}""" + "\n"
            + """{"topic":"orders","partition":2,"offset":10,"time":"latest","metadata":""}""" + "\n",
            export.Output,
            StringComparison.Ordinal);

        using var import = new CommandRunner { Cluster = export.Cluster, Input = Text(export.Output + "\n") };
        Assert.Equal(0, await import.RunAsync("group", "import", "copy"));
        Assert.Equal(
            Partitions.Where(partition => partition.CommittedOffset is not null)
                .Select(partition => new GroupPosition(
                    partition.Partition, StartPosition.AtOffset(partition.CommittedOffset!.Value), partition.Metadata)),
            import.Cluster.SetPositions);
        Assert.EndsWith("\nSet 4 offsets of group copy.\n", import.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task ExportAndImport_ThroughAFile_SetWhatWasCommitted()
    {
        var file = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName());
        try
        {
            using var export = new CommandRunner { Cluster = NewCluster() };
            Assert.Equal(0, await export.RunAsync("group", "export", "billing", "--file", file));
            Assert.Empty(export.Output);
            using var import = new CommandRunner { Cluster = export.Cluster };
            Assert.Equal(0, await import.RunAsync("group", "import", "billing", "--file", file, "--dry-run"));
            Assert.Equal(4, import.Cluster.SetPositions.Count);
            Assert.Contains("would be set", import.Output, StringComparison.Ordinal);
        }
        finally
        {
            File.Delete(file);
        }
    }

    [Theory]
    [InlineData("--dry-run", true)]
    [InlineData("--by-time", false)]
    [InlineData("--ignore-topic-ids", false)]
    public async Task Import_WithATopicId_RequiresItUnlessTheTopicIsACopy(string option, bool isRequired)
    {
        var id = Guid.NewGuid();
        var exported = Cli.Records.OffsetLines.Write(
            new("billing", default, 0, [], [Partitions[0] with { TopicId = id }]) { ClusterId = -7 });
        using var import = new CommandRunner { Cluster = NewCluster(), Input = Text(exported) };
        Assert.Equal(0, await import.RunAsync("group", "import", "copy", option));
        Assert.Equal(isRequired ? id : Guid.Empty, Assert.Single(import.Cluster.SetPositions).TopicId);
        Assert.Equal(isRequired ? -7 : 0, Assert.Single(import.Cluster.SetPositions).ClusterId);
    }

    [Fact]
    public async Task Import_ByTime_GoesByTheTimeOfTheNextRecord()
    {
        using var export = new CommandRunner { Cluster = NewCluster() };
        Assert.Equal(0, await export.RunAsync("group", "export", "billing"));

        using var partly = new CommandRunner { Cluster = export.Cluster, Input = Text(export.Output) };
        Assert.Equal(ExitCode.Failed, await partly.RunAsync("group", "import", "copy", "--by-time"));
        Assert.Contains("Line 4: ", partly.Error, StringComparison.Ordinal);
        Assert.Contains("payments/0 has no time", partly.Error, StringComparison.Ordinal);

        var orders = string.Join('\n', export.Output.Split('\n').Take(2));
        using var import = new CommandRunner { Cluster = export.Cluster, Input = Text(orders) };
        Assert.Equal(0, await import.RunAsync("group", "import", "copy", "--by-time"));
        Assert.Equal(
            [StartPosition.AtTimestamp(Partitions[0].OldestTimestamp!.Value), StartPosition.Latest],
            import.Cluster.SetPositions.Select(position => position.Position));
    }

    [Theory]
    [InlineData("", "There are no offsets to set: the input is empty.")]
    [InlineData("{\"topic\":\"a\",\"partition\":0,\"offset\":1}\nhello", "Line 2: expected a JSON object")]
    [InlineData("{\"topic\":\"a\",\"partition\":0}", "Line 1: the field 'offset' is missing")]
    [InlineData("{\"topic\":\"a/b\",\"partition\":0,\"offset\":1}", "'a/b' is not a valid topic name")]
    [InlineData("{\"topic\":\"a\",\"partition\":0,\"offset\":-1}", "the field 'offset' must be a whole number, 0 or more; found -1")]
    [InlineData("null", "Line 1: expected a JSON object")]
    [InlineData(
        "{\"topic\":\"a\",\"partition\":0,\"offset\":1}\n{\"topic\":\"a\",\"partition\":0,\"offset\":2}",
        "a/0 is given twice")]
    public async Task Import_OfSomethingElse_FailsAndNamesTheLine(string input, string expected)
    {
        using var runner = new CommandRunner { Cluster = NewCluster(), Input = Text(input) };
        Assert.Equal(ExitCode.Failed, await runner.RunAsync("group", "import", "billing"));
        Assert.StartsWith("error: InvalidInput: ", runner.Error, StringComparison.Ordinal);
        Assert.Contains(expected, runner.Error, StringComparison.Ordinal);
        Assert.Empty(runner.Cluster.SetPositions);
    }

    private static MemoryCluster NewCluster(bool hasMembers = false)
    {
        var cluster = new MemoryCluster().WithGroup("billing", Partitions);
        if (hasMembers)
        {
            cluster.Groups["billing"] = cluster.Groups["billing"] with { State = GroupState.Stable, Members = [Member] };
        }

        return cluster;
    }

    private static MemoryStream Text(string text) => new(Encoding.UTF8.GetBytes(text));

    private static async Task<ResetGroupOptions> ResetAsync(TimeProvider time, string options)
    {
        using var runner = new CommandRunner { Cluster = NewCluster(), Time = time };
        Assert.Equal(0, await runner.RunAsync(["group", "reset", "billing", .. options.Split(' ')]));
        return runner.Cluster.ResetOptions!;
    }
}
