// A shop takes orders, and four departments work on each of them: every one at its own pace, and by its own rules for what goes wrong.
//
//   dotnet run --project samples/Orders                                    with a broker in this process
//   dotnet run --project samples/Orders -- --bootstrap 127.0.0.1:9400      with a cluster that runs
//   dotnet run --project samples/Orders.AppHost                            under Aspire
//
// Ends with 0 if every department has done every order once.
using System.Diagnostics;
using ClusterLog.Client;
using ClusterLog.Client.Hosting;
using ClusterLog.Client.Testing;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OpenTelemetry;
using Orders;
using Orders.Departments;

const int Count = 1_000;

if (args is not ([] or ["--bootstrap", _]))
{
    Console.Error.WriteLine("Usage: Orders [--bootstrap HOST:PORT,HOST:PORT]");
    return 2;
}

// Aspire passes the connection string, the topic and its dashboard's address in environment variables.
var builder = Host.CreateEmptyApplicationBuilder(null);
builder.Configuration.AddEnvironmentVariables();
var address = args is [_, var given] ? given : builder.Configuration.GetConnectionString("clusterlog");
await using var cluster = address is null ? await TestCluster.StartAsync() : null;
address ??= string.Join(',', cluster!.Bootstrap);
builder.AddClusterLogClient("clusterlog", settings => settings.ConnectionString = address);
if (builder.Configuration["OTEL_EXPORTER_OTLP_ENDPOINT"] is not null)
{
    builder.Services.AddOpenTelemetry().UseOtlpExporter();
}

using var host = builder.Build();
await host.StartAsync();
var client = host.Services.GetRequiredService<ClusterLogClient>();

// Unless a topic is declared, each run creates its own, so that runs can share a cluster.
var declared = builder.Configuration["Orders:Topic"];
var topic = declared ?? $"orders-{Guid.NewGuid():N}";
if (declared is null)
{
    await client.Admin.CreateTopicAsync(topic, partitions: 6);
}

// The departments open, and would go home after two minutes even if orders were missing.
var stopping = host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
using var closing = CancellationTokenSource.CreateLinkedTokenSource(stopping);
closing.CancelAfter(TimeSpan.FromMinutes(2));
Department[] departments = [new Payment(topic, Count), new Inventory(topic, Count), new Mail(topic, Count), new Analytics(topic, Count)];
var working = departments.Select(department => department.WorkAsync(client, closing.Token)).ToArray();

// The burst. The order's number is the key: all that is ever said about one order stays in one partition, in its order.
var started = Stopwatch.GetTimestamp();
await using (var producer = client.CreateProducer())
{
    var orders = producer.As<string, Order>();
    await Task.WhenAll(Enumerable.Range(1, Count).Select(number => orders.ProduceAsync(topic, $"{number}", Order.Invent(number))));
}

Console.WriteLine($"{Count} orders taken in {Stopwatch.GetElapsedTime(started).TotalMilliseconds:F0} ms");
await Task.WhenAny(Task.WhenAll(departments.Select(department => department.Done)), Task.WhenAny(working));
await closing.CancelAsync();
await Task.WhenAll(working);

foreach (var department in departments)
{
    Console.WriteLine($"{department.Name,-10} {department.Report}");
}

if (declared is null)
{
    await Task.WhenAll(departments.Select(department => client.Admin.DeleteGroupAsync(department.Group)));
    await client.Admin.DeleteTopicAsync(topic);
}

await host.StopAsync();
var isRight = departments.All(department => department.HasEachOrderOnce);
Console.WriteLine(isRight ? "Every order was done once by each." : "Orders are missing, or were done twice.");
return isRight ? 0 : 1;
