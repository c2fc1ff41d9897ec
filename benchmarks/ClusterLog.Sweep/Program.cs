using System.Globalization;
using ClusterLog.Client;

// Writes one record to every partition of the topics t0, t1 and so on. Each must get the expected offset, so a record
// of an earlier sweep that was lost or stored twice fails this one.
if (args.Length != 4)
{
    Console.Error.WriteLine("Usage: ClusterLog.Sweep BROKERS TOPICS PARTITIONS OFFSET");
    return 2;
}

var (topics, partitions, expected) = (Number(args[1]), Number(args[2]), Number(args[3]));
await using var client = new ClusterLogClient(new ClusterLogClientOptions { Bootstrap = args[0].Split(',') });
await using var producer = client.CreateProducer();
var value = new byte[100];
var reports = await Task.WhenAll(
    from topic in Enumerable.Range(0, topics)
    from partition in Enumerable.Range(0, partitions)
    select producer.ProduceAsync(new ProducerRecord($"t{topic}", value) { Partition = partition }));

var wrong = Array.FindAll(reports, report => report.Offset.Value != expected);
if (wrong.Length > 0)
{
    Console.Error.WriteLine(
        $"{wrong.Length} records did not get offset {expected}. In {wrong[0].Partition} it is {wrong[0].Offset}.");
    return 1;
}

return 0;

static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);
