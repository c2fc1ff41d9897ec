// A shop takes orders, and four departments work on each of them: every one at its own pace, and by its own rules for what goes wrong.
//
//   dotnet run --project samples/Orders                                    with a broker in this process
//   dotnet run --project samples/Orders -- --bootstrap 127.0.0.1:9400      with a cluster that runs
//   dotnet run --project samples/Orders.AppHost                            under Aspire
//
// Ends with 0 if every department has done every order once.
using ClusterLog.Client;
using ClusterLog.Client.Hosting;
using ClusterLog.Client.Testing;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OpenTelemetry;
using Orders;

const int Count = 1_000;
const int Cancelled = 50;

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
if (builder.Configuration["OTEL_EXPORTER_OTLP_ENDPOINT"] is not null)
{
    builder.Services.AddOpenTelemetry().UseOtlpExporter();
}

// Unless a topic is declared, each run creates its own, so that runs can share a cluster.
var declared = builder.Configuration["Orders:Topic"];
var topic = declared ?? $"orders-{Guid.NewGuid():N}";
string[] departments = ["payment", "inventory", "analytics", "mail"];
var ledger = new Ledger((departments.Length * Count) + Cancelled);
var bank = new Bank();
builder.Services.AddSingleton(ledger).AddSingleton(bank);

// Each department is a consumer group, and so gets every message. Payment handles both types, and retries quickly.
var pause = TimeSpan.FromMilliseconds(20);
var patient = new HandlerOptions { Workers = 8, Retry = new() { Attempts = 20, Backoff = pause, BackoffMax = pause } };
var clusterLog = builder.AddClusterLogClient("clusterlog", settings => settings.ConnectionString = address)
    .UseSerializer(MessageSerializer.StrictJson())
    .Declare(resources => resources.Topic(topic, partitions: 6))
    .AddGroupHandler<Order, Payment>($"{topic}-payment", topic, patient)
    .AddGroupHandler<Cancellation, Payment>($"{topic}-payment", topic)
    .AddGroupHandler<Order>($"{topic}-inventory", topic, (order, _) => ledger.NoteAsync("inventory", order.Number))
    .AddGroupHandler<Order>($"{topic}-analytics", topic, (order, _) => ledger.NoteAsync("analytics", order.Number))
    .AddGroupHandler<Order>(
        // At most once: after a crash, customers would rather get no mail than two.
        new() { Group = $"{topic}-mail", Topics = [topic], CommitMode = CommitMode.BeforeProcessing },
        (order, _) => ledger.NoteAsync("mail", order.Number));

// The others take no interest in cancellations, which would otherwise become dead letters.
clusterLog.SkipUnknownTypes($"{topic}-inventory")
    .SkipUnknownTypes($"{topic}-analytics")
    .SkipUnknownTypes($"{topic}-mail");

using var host = builder.Build();
await host.StartAsync();

// The order's number is the key, so all messages about one order stay in sequence.
var sender = host.Services.GetRequiredService<IMessageSender>();
var orders = Enumerable.Range(1, Count).Select(Order.Invent);
await Task.WhenAll(orders.Select(order => sender.SendAsync(topic, order, key: $"{order.Number}")));
var cancellations = Enumerable.Range(1, Cancelled).Select(number => new Cancellation(number, "Too expensive"));
await Task.WhenAll(cancellations.Select(message => sender.SendAsync(topic, message, key: $"{message.Number}")));

var stopping = host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
await Task.WhenAny(ledger.Full, Task.Delay(TimeSpan.FromMinutes(2), stopping));
await host.StopAsync();
Console.WriteLine($"{bank.Payments} orders paid; the bank failed {bank.Failures} times");

if (declared is null)
{
    var admin = host.Services.GetRequiredService<ClusterLogClient>().Admin;
    await Task.WhenAll(departments.Select(department => admin.DeleteGroupAsync($"{topic}-{department}")));
    await admin.DeleteTopicAsync(topic);
}

var isRight = ledger.HasEachOrderOnce;
Console.WriteLine(isRight ? "Every order was done once by each." : "Orders are missing, or were done twice.");
return isRight ? 0 : 1;
