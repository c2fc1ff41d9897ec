using System.Globalization;
using ClusterLog.Queues;

if (args is not ([_, "urgent" or "transactions" or "schema-validation" or "transaction-times" or "watch", _]
    or [_, "keys" or "delayed", _, _]
    or [_, "deep", _, _, _, _]))
{
    Console.Error.WriteLine(
        "Usage: ClusterLog.Queues BROKERS (urgent RECORDS | keys CLIENTS TASK_MS | delayed RECORDS LEAD_SECONDS "
        + "| deep RECORDS PRIORITIES DELAYED_PERCENT DELAY_SECONDS | transactions ROUNDS | schema-validation ROUNDS "
        + "| transaction-times COUNT | watch BROKER)");
    return 2;
}

CultureInfo.DefaultThreadCurrentCulture = CultureInfo.InvariantCulture;
var time = TimeProvider.System;
var numbers = Array.ConvertAll(args[2..], static text => int.Parse(text, CultureInfo.InvariantCulture));
if (args[1] == "transactions")
{
    return await TransactionRun.RunAsync(args[0].Split(','), numbers[0], time) ? 0 : 1;
}

if (args[1] == "schema-validation")
{
    return await ValidationRun.RunAsync(args[0].Split(','), numbers[0], time) ? 0 : 1;
}

if (args[1] == "transaction-times")
{
    await NetworkProbes.TimeTransactionsAsync(args[0].Split(','), numbers[0], time);
    return 0;
}

if (args[1] == "watch")
{
    await NetworkProbes.WatchBacklogAsync(args[0].Split(','), numbers[0], time);
    return 0;
}

await using var queues = new FilledQueues(args[0].Split(','), time);
var isRight = await (args[1] switch
{
    "urgent" => new UrgentRun(queues, numbers[0], time).RunAsync(),
    "keys" => new KeyOrderRun(queues, numbers[0], TimeSpan.FromMilliseconds(numbers[1]), time).RunAsync(),
    "deep" => new DeepRun(queues, numbers[0], time)
    {
        Priorities = numbers[1],
        DelayedPercent = numbers[2],
        DelayMax = TimeSpan.FromSeconds(numbers[3]),
    }.RunAsync(),
    _ => new DelayedRun(queues, numbers[0], TimeSpan.FromSeconds(numbers[1]), time).RunAsync(),
});
return isRight ? 0 : 1;
