using System.Globalization;
using ClusterLog.Client;
using ClusterLog.GroupMember;

if (args is ["produce" or "consume", _, ..])
{
    await LineClient.RunAsync(args);
    return 0;
}

if (args.Length != 6)
{
    Console.Error.WriteLine(
        """
        Usage: ClusterLog.GroupMember KIND BROKERS GROUP TOPIC PATH SESSION-SECONDS. Ends when its standard input does.
        KIND  results   adds each record to files of results in the folder PATH
              diary     joins at the first line of its input, and writes down in the file PATH what happens to it
              witness   the same, but reads without the group, so that no rebalance concerns it
        With produce or consume, it is the native client of tests/interop/growth/README.md.
        """);
    return 2;
}

using var stopping = new CancellationTokenSource();
var joining = new TaskCompletionSource();
var waiting = Task.Run(async () =>
{
    await Console.In.ReadLineAsync();
    joining.SetResult();
    await Console.In.ReadToEndAsync();
    await stopping.CancelAsync();
});

await using var client = new ClusterLogClient(new ClusterLogClientOptions { Bootstrap = args[1].Split(',') });
var options = new GroupConsumerOptions
{
    Group = args[2],
    Topics = [args[3]],
    SessionTimeout = TimeSpan.FromSeconds(int.Parse(args[5], CultureInfo.InvariantCulture)),
};
await (args[0] switch
{
    "results" => ResultsMember.RunAsync(client, options, args[4], stopping.Token),
    "diary" => new DiaryMember(args[4], TimeProvider.System).RunAsync(client, options, joining.Task, stopping.Token),
    "witness" => Witness.RunAsync(client, args[3], args[4], stopping.Token),
    _ => throw new ArgumentException($"KIND is results, diary or witness, not {args[0]}."),
});
await waiting;
return 0;
