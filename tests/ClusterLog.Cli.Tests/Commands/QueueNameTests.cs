using System.Text;
using System.Text.Json;
using ClusterLog.Cli.Terminal;
using ClusterLog.Cli.Tests.Backups;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Tests.Commands;

public sealed class QueueNameTests : BackupTestBase
{
    private const string Name = "orders:eu/high priority\e%";
    private const string Shown = @"orders:eu/high priority\u001b%";

    [Fact]
    public async Task Commands_GivenName_TakeAndShowIt()
    {
        var stored = QueueName.Resolve(Name, "/prod");
        Assert.Equal($"Created queue {Shown} (vhost /prod).\n", await RunAsync("queue create NAME --vhost /prod"));
        await RunAsync("queue create jobs");
        await RunAsync("produce --vhost /prod NAME", input: $"{stored}\n");

        // Records are data, and stay as they are.
        Assert.Equal($"{stored}\n", await RunAsync("consume NAME --vhost /prod"));
        var peeked = await RunAsync($"subscription peek -- {stored}");
        Assert.StartsWith($"{Shown}/0 (vhost /prod)\t0\t", peeked, StringComparison.Ordinal);
        string[] listings = ["topic list", "subscription list", "cluster status", "queue list", "catalog"];
        foreach (var command in listings)
        {
            var text = await RunAsync(command);
            Assert.Contains(Shown, text, StringComparison.Ordinal);
            Assert.DoesNotContain(stored, text, StringComparison.Ordinal);
        }

        var table = (await RunAsync("topic list")).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Single(table.Select(static line => line.Length).Distinct());

        var described = JsonElement.Parse(await RunAsync("subscription describe NAME --vhost /prod -o json"));
        Assert.Equal(stored, described.GetProperty("name").GetString());
        Assert.Equal(Name, described.GetProperty("givenName").GetProperty("name").GetString());
        Assert.Equal("/prod", described.GetProperty("givenTopic").GetProperty("virtualHost").GetString());

        var listed = JsonElement.Parse(await RunAsync("queue list --vhost /prod -o json")).GetProperty("queues");
        string[] fields = ["name", "virtualHost", "storedName", "protocol", "ready", "deadLetters", "consumers"];
        Assert.Equal(
            [Name, "/prod", stored, "native", "1", "0", "0"],
            fields.Select(field => $"{Assert.Single(listed.EnumerateArray()).GetProperty(field)}"));

        await RunAsync("queue create .. --vhost /prod");
        Assert.Contains(
            "dead.letter.topic=.. (vhost /prod)",
            await RunAsync("subscription alter NAME --vhost /prod --config dead.letter.topic=.."),
            StringComparison.Ordinal);
        await RunAsync("queue delete NAME --vhost /prod --yes");
        Assert.Contains(
            $"'{Shown}' (vhost /prod)",
            await RunAsync("subscription describe NAME --vhost /prod", ExitCode.Failed),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Commands_IllegalNameOfNoQueue_AreUsageErrors()
    {
        string[] lines =
        [
            "topic describe a:b", "topic delete a:b --yes --if-exists", "produce a:b", "consume a:b",
            "subscription describe ..", "subscription create s --topic a:b", "queue count a:b", "dlq list a:b",
        ];
        foreach (var line in lines)
        {
            Assert.Contains("There is no queue '", await RunAsync(line, ExitCode.Usage), StringComparison.Ordinal);
        }

        await RunAsync("topic describe missing", ExitCode.Failed);
        await RunAsync("queue delete a:b --vhost / --yes --if-exists");
        await RunAsync("queue create a:b");
        await RunAsync("queue count a:b");
        await RunAsync("subscription create s --topic a:b");
        await RunAsync("subscription create p --topic orders.*");
    }

    [Fact]
    public async Task Commands_NameAsAListingShowsIt_TakeIt()
    {
        await RunAsync("queue create jobs --vhost eu");
        await RunAsync("queue create é/ü:#1 --vhost /prod");
        await RunAsync("queue create __x --vhost /");
        await RunAsync("queue create a:b");
        var shown = FirstColumn(await RunAsync("subscription list"));
        Assert.Equivalent((string[])["__x (vhost /)", "a:b", "jobs (vhost eu)", "é/ü:#1 (vhost /prod)"], shown, true);
        foreach (var name in shown)
        {
            await RunAsync("produce NAME", input: "a\n", name: name);
            Assert.Contains("\nSize: ", await RunAsync("topic describe NAME", name: name), StringComparison.Ordinal);
            await RunAsync("subscription create copy --topic NAME --config dead.letter.topic=t", name: name);
            await RunAsync("subscription delete copy --yes");
            await RunAsync("subscription create copy --topic t --config dead.letter.topic=NAME", name: name);
            await RunAsync("subscription delete copy --yes");
            await RunAsync("acl add ann --producer --topic NAME", name: name);
            Assert.Contains(name, await RunAsync("acl list"), StringComparison.Ordinal);
            await RunAsync("acl remove ann --producer --topic NAME", name: name);
            var purged = await RunAsync("queue purge NAME --yes", name: name);
            Assert.StartsWith("Purged 1 ", purged, StringComparison.Ordinal);
        }

        // A tenant that owns a virtual host has such users and groups.
        await RunAsync("user create eu._.app --no-password");
        await RunAsync("acl add eu._.app --consumer --topic t --group eu._.readers");
        await RunAsync("group reset eu._.readers --topic t --to earliest --create");
        Assert.Contains("eu._.app", FirstColumn(await RunAsync("user list")));
        Assert.Contains("eu._.readers", FirstColumn(await RunAsync("group list")));
        Assert.DoesNotContain("(vhost", await RunAsync("acl list"), StringComparison.Ordinal);

        static string[] FirstColumn(string table) =>
            [.. table.TrimEnd().Split('\n').Skip(1).Select(static line => line.Split("  ")[0])];
    }

    [Fact]
    public async Task RouteCommands_CreateListAndDelete()
    {
        const string Binding = "NAME .. --vhost eu --routing-key a.# --argument x=1";
        await RunAsync("queue create .. --vhost eu");
        Assert.Contains("exchange list", await RunAsync($"binding create {Binding}", ExitCode.Failed));
        await RunAsync("exchange create NAME --type topic --vhost eu");
        await RunAsync("exchange create NAME --type fanout --vhost eu", ExitCode.Failed);
        await RunAsync("exchange create NAME --type fanout --vhost eu --if-not-exists");
        await RunAsync($"binding create {Binding}");
        await RunAsync("sns topic create news --tag team=a");
        await RunAsync("sns subscription create news t --attribute RawMessageDelivery=true");

        Assert.Equal($"{Shown} eu topic no no -", await RowsAsync("exchange list"));
        Assert.Equal($"{Shown} eu queue .. a.# x=1", await RowsAsync("binding list"));
        Assert.Equal("", await RowsAsync("binding list --vhost /"));
        Assert.Equal("news team=a", await RowsAsync("sns topic list"));
        var listed = JsonElement.Parse(await RunAsync("sns subscription list -o json")).GetProperty("subscriptions");
        Assert.Equal("true", $"{listed[0].GetProperty("attributes").GetProperty("RawMessageDelivery")}");

        string[] deletions =
        [
            $"binding delete {Binding}",
            "exchange delete NAME --vhost eu --yes",
            "sns subscription delete news t --yes",
            "sns topic delete news --yes",
        ];
        foreach (var deletion in deletions)
        {
            Assert.StartsWith("Deleted ", await RunAsync(deletion), StringComparison.Ordinal);
            Assert.Contains("UnknownRoute", await RunAsync(deletion, ExitCode.Failed), StringComparison.Ordinal);
            Assert.Contains("\"none\"", await RunAsync($"{deletion} --if-exists -o json"), StringComparison.Ordinal);
        }

        async Task<string> RowsAsync(string line) => string.Join(
            ' ', (await RunAsync(line)).Split('\n', 2)[1].Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries));
    }

    private async Task<string> RunAsync(
        string line, int exitCode = ExitCode.Success, string input = "", string name = Name)
    {
        using var output = new MemoryStream();
        using var error = new StringWriter();
        using var typed = new MemoryStream(Encoding.UTF8.GetBytes(input));
        var host = new CliHost
        {
            Console = new CliConsole { Input = typed, Output = output, Error = error },
            Variable = key => key == "CLUSTERLOG_BOOTSTRAP" ? Cluster.Bootstrap[0] : null,
        };
        var code = await new CommandLine(host).RunAsync([.. line.Split(' ').Select(Expand)], Token);
        Assert.True(code == exitCode, $"`{line}` exited with {code}: {error}");
        return code == ExitCode.Success ? Encoding.UTF8.GetString(output.ToArray()) : error.ToString();

        string Expand(string word) => word.Replace("NAME", name, StringComparison.Ordinal);
    }
}
