using ClusterLog.DotNextRaft;

// Driven by `benchmarks/run raft-baseline`: each line of input is a command, answered with one number.
if (args is not [_, _, _, var directory, "direct" or "mapped"]
    || !int.TryParse(args[0], out var index) || index is < 0 or > 2
    || !int.TryParse(args[1], out var groups) || groups < 1
    || !int.TryParse(args[2], out var portBase))
{
    Console.Error.WriteLine("Usage: ClusterLog.DotNextRaft 0|1|2 GROUPS PORT_BASE DIRECTORY direct|mapped");
    return 2;
}

var node = new Node(index, portBase, directory, isDirect: args[4] == "direct");
for (var i = 0; i < groups; i++)
{
    await node.AddGroupAsync();
}

// Console input blocks, so it is read outside the thread pool.
while (await Task.Factory.StartNew(Console.ReadLine, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default) is { } line)
{
    Console.WriteLine(line.Split(' ') switch
    {
        ["led"] => node.LedGroups,
        ["write", var first, var second] when int.TryParse(first, out var warmUp) && int.TryParse(second, out var seconds) =>
            await node.WriteAsync(TimeSpan.FromSeconds(warmUp), TimeSpan.FromSeconds(seconds)),
        _ => throw new FormatException($"Expected 'led' or 'write WARM_UP SECONDS', found '{line}'."),
    });
}

return 0;
