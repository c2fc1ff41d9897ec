using System.CommandLine;
using System.Text;
using ClusterLog.Cli.Commands.Accounts;
using ClusterLog.Cli.Tests.Support;

namespace ClusterLog.Cli.Tests.Commands;

public class AccountCommandTests
{
    [Theory]
    [InlineData("ann --producer --topic a*", "allow User:ann Write on Topic prefix 'a' from *")]
    [InlineData("role:r --consumer --topic * --group g", "allow Role:r Read on Topic '*' from *", "allow Role:r Read on Group 'g' from *")]
    [InlineData("a --worker --topic t --subscription s", "allow User:a Read on Topic 't' from *", "allow User:a Read on Subscription 's' from *")]
    [InlineData("a --producer --topic t --transactional-id x", "allow User:a Write on Topic 't' from *", "allow User:a Write on TransactionalId 'x' from *")]
    [InlineData("a --subject a/b* --operation write", "allow User:a Write on Subject prefix 'a/b' from *")]
    [InlineData("* --deny --cluster --operation alter --host ::1", "deny User:* Alter on Cluster '*' from ::1")]
    public void AclOptions_Read_ExpandsToRules(string line, params string[] expected)
    {
        var command = new Command("add");
        var options = new AclOptions(command);
        Assert.Equal(expected, options.Read(command.Parse(line)).Select(static acl => acl.ToString()));
    }

    [Theory]
    [InlineData("acl add ann --operation Read", "", "Give --topic")]
    [InlineData("acl add ann --producer --topic t --group g", "", "--group needs --operation")]
    [InlineData("acl add ann --worker --subscription s", "", "--worker needs")]
    [InlineData("acl add ann --topic t --operation 3", "", "must be one of")]
    [InlineData("acl add ann --transactional-id x", "", "--transactional-id needs --operation")]
    [InlineData("quota set ann", "", "Give --produce-bytes")]
    [InlineData("tenant alter shop", "", "Give --admin")]
    [InlineData("tenant alter shop --admin ann --no-admins", "", "either --admin or --no-admins")]
    [InlineData("tenant create shop --stored-bytes 10G", "", "1GiB")]
    [InlineData("tenant delete shop", "", "--yes")]
    [InlineData("access-key delete CL1", "", "--yes")]
    [InlineData("push set s hooks", "", "must start with http")]
    [InlineData("push set s http://u:hunter2@127.0.0.1", "", "no user or password")]
    [InlineData("push set s http://127.0.0.1 --forward-header host", "", "starts with 'x-'")]
    [InlineData("push set s http://127.0.0.1 --secret-file -", "hunter2", "whsec_")]
    [InlineData("role delete ops", "", "--yes")]
    [InlineData("user create ann", "\n", "one line")]
    [InlineData("user password ann", "hunter2\nmore", "one line")]
    public async Task Run_BadInput_FailsBeforeConnecting(string line, string input, string message)
    {
        using var runner = new CommandRunner { Input = new MemoryStream(Encoding.UTF8.GetBytes(input)) };
        Assert.NotEqual(ExitCode.Success, await runner.RunAsync(line.Split(' ')));
        Assert.Contains(message, runner.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", runner.Error, StringComparison.Ordinal);
    }
}
