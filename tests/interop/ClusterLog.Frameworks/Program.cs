using ClusterLog.Frameworks;

// Runs applications of RabbitMQ and Kafka frameworks with their default settings. Only the addresses are given.
if (args is not [var address, var kafka, var registry, var native, var redis]
    || !Uri.TryCreate(address, UriKind.Absolute, out var broker))
{
    Console.Error.WriteLine(
        "Usage: ClusterLog.Frameworks amqp://HOST:PORT KAFKA_HOST:PORT SCHEMA_REGISTRY_URL NATIVE_HOST:PORT"
        + " REDIS_HOST:PORT");
    return 2;
}

// Their clients time out after 10 s or less. The others' start-up, with its JIT and runtime compilation, can keep this
// process busy for that long, so these run first, one at a time.
(string Name, Func<Uri, Task> Run)[] sequential =
[
    ("StackExchange.Redis: streams, groups, transactions and Pub/Sub", _ => StackExchangeApplication.RunAsync(redis)),
    ("EasyNetQ: publish, topics, RPC, scheduling and the error queue", EasyNetQApplication.RunAsync),
];
(string Name, Func<Uri, Task> Run)[] concurrent =
[
    ("MassTransit: requests, scheduling, delayed redelivery and faults", MassTransitApplication.RunAsync),
    ("Google Pub/Sub: ordering, a filter, dead letters and exactly-once", _ => PubSubApplication.RunAsync()),
    ("Rebus: send, publish, retries and the error queue", RebusApplication.RunAsync),
    ("Wolverine: publish, requests, retries and dead letters", WolverineApplication.RunAsync),
    ("Streamiz: an exactly-once word count that restores its store", _ => StreamizApplication.RunAsync(kafka)),
    ("Confluent's Avro and JSON serializers", _ => SchemaApplication.RunAsync(kafka, registry)),
    ("The same in the native client", _ => NativeSchemaApplication.RunAsync(native, kafka, registry)),
];
var passed = new List<bool>();
foreach (var application in sequential)
{
    passed.Add(await TryRunAsync(application));
}

passed.AddRange(await Task.WhenAll(concurrent.Select(TryRunAsync)));
return passed.All(static one => one) ? 0 : 1;

async Task<bool> TryRunAsync((string Name, Func<Uri, Task> Run) application)
{
    try
    {
        await Task.Run(() => application.Run(broker)).WaitAsync(2 * Expect.Patience);
        Console.WriteLine($"ok: {application.Name}");
        return true;
    }
    catch (Exception error)
    {
        Console.WriteLine($"FAILED: {application.Name}: {error}");
        return false;
    }
}
