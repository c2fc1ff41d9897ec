using System.CommandLine;
using ClusterLog.Cli.Output;
using ClusterLog.Cli.Terminal;
using ClusterLog.Cli.Tests.Support;

namespace ClusterLog.Cli.Tests.Commands;

public sealed class CommonOptionsTests
{
    [Fact]
    public async Task EveryCommand_UnknownOption_IsAUsageError()
    {
        foreach (var (path, _) in Commands())
        {
            using var runner = new CommandRunner();
            Assert.Equal(ExitCode.Usage, await runner.RunAsync([.. path, "--foo"]));
            Assert.Contains("'--foo' is not an option here", runner.Error, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void EveryCommand_Options_FollowTheSharedConventions() => Assert.All(Commands().Select(one => one.Command), command =>
    {
        var names = command.Options.SelectMany(option => option.Aliases.Append(option.Name)).ToHashSet();
        Assert.Equal(names.Contains("--max"), names.Contains("--limit"));

        // Backups and access keys get a new id each time.
        Assert.Equal(command.Name is "create" && command.Parents.First().Name is not ("backup" or "access-key"), names.Contains("--if-not-exists"));
        Assert.Equal(command.Name is "delete" or "remove", names.Contains("--if-exists"));
        var help = HelpText.Write(command, Palette.Plain, int.MaxValue);
        Assert.All(command.Options, option => Assert.Contains("   " + option.Description, help, StringComparison.Ordinal));
    });

    [Fact]
    public void EveryOption_InvalidOrRepeatedValue_DoesNotCrashTheParser()
    {
        using var runner = new CommandRunner();
        var line = runner.CommandLine;
        Assert.All(Commands(), one => Assert.All(one.Command.Options, option =>
        {
            string[] start = [.. one.Path, .. one.Command.Arguments.Select(_ => "1"), option.Name];
            Assert.Null(Record.Exception(() => line.Parse([.. start, "?"])));
            Assert.Null(Record.Exception(() => line.Parse([.. start, "1", option.Name, "2"])));
        }));
    }

    [Theory]
    [InlineData("bench consume -t T --from 9", 1, "past the end")]
    [InlineData("topic create -- --foo", 0, "Created topic --foo")]
    [InlineData("topic create -x", 2, "'-x' is not an option")]
    [InlineData("get T -Nx3", 1, "KeyNotFound")]
    [InlineData("consume T --group --follow", 2, "--group needs a value")]
    [InlineData("produce T --key -Z", 2, "--key needs a value")]
    [InlineData("produce T --key=--foo --acks LEADER --compression Gzip -o JSON", 0, "\"leader\"")]
    [InlineData("consume T --from EARLIEST --until END --reset Latest", 0, "")]
    [InlineData("completion BASH", 0, "complete")]
    [InlineData("consume T --from -5", 2, "--last 5")]
    [InlineData("consume T --group g --from x", 2, "--from must be")]
    [InlineData("consume T --last 1 --group g", 2, "--last cannot be combined with --group.")]
    [InlineData("consume T --limit 0", 2, "--limit must be")]
    [InlineData("produce T -Z", 2, "needs --key")]
    [InlineData("produce T -H a", 2, "NAME=VALUE")]
    [InlineData("produce T -H a=1 -H a=2", 2, "twice")]
    [InlineData("topic create T --if-not-exists", 0, "already exists")]
    [InlineData("topic create T --if-not-exists --partitions 2", 0, "warning: ")]
    [InlineData("topic create U --if-not-exists", 0, "Created topic U")]
    [InlineData("topic delete T -y --if-exists", 0, "Deleted topic T")]
    [InlineData("topic delete U -y --if-exists -o json", 0, "\"deleted\": null")]
    [InlineData("group delete g -y --if-exists", 0, "does not exist")]
    [InlineData("subscription delete s -y --if-exists", 0, "does not exist")]
    [InlineData("broker remove 9 -y --if-exists", 0, "does not exist")]
    [InlineData("broker remove 9 -y", 1, "UnknownBroker")]
    public async Task RunAsync_Line_GivesExitCodeAndMessage(string line, int exitCode, string expected)
    {
        using var runner = new CommandRunner { Cluster = new MemoryCluster().With("T") };
        Assert.Equal(exitCode, await runner.RunAsync(line.Split(' ')));
        Assert.Contains(expected, runner.Output + runner.Error, StringComparison.Ordinal);
    }

    private static IEnumerable<(string[] Path, Command Command)> Commands()
    {
        using var runner = new CommandRunner();
        return Leaves([], runner.CommandLine.Parse([]).RootCommandResult.Command);
    }

    private static IEnumerable<(string[] Path, Command Command)> Leaves(string[] path, Command command) =>
        command.Subcommands.Count == 0 ? [(path, command)] : command.Subcommands.SelectMany(one => Leaves([.. path, one.Name], one));
}
