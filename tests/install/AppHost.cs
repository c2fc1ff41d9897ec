// An app host that has only the package. Once the cluster is healthy, the CLI (the argument) must find what it
// declares.
var builder = DistributedApplication.CreateBuilder(new DistributedApplicationOptions { DisableDashboard = true });
var clusterLog = builder.AddClusterLog("clusterlog").WithTopic("orders", partitions: 2).WithQueue("emails");
var kafka = clusterLog.AddKafkaConnection("kafka");
string[] kinds = ["topic", "queue"];
foreach (var (kind, name) in kinds.Zip(["orders", "emails"]))
{
    builder.AddExecutable(kind, args[0], ".", kind, kind == "topic" ? "describe" : "count", name)
        .WithEnvironment("CLUSTERLOG_BOOTSTRAP", clusterLog)
        .WaitFor(kind == "topic" ? (IResourceBuilder<IResource>)clusterLog : kafka);
}

await using var app = builder.Build();
await app.StartAsync();
var failures = 0;
foreach (var kind in kinds)
{
    var ended = await app.ResourceNotifications.WaitForResourceAsync(kind, one => one.Snapshot.ExitCode is not null);
    Console.WriteLine($"{kind}: exit code {ended.Snapshot.ExitCode}");
    failures += ended.Snapshot.ExitCode == 0 ? 0 : 1;
}

await app.StopAsync();
return failures;
