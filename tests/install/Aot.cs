// A service with typed handlers, which check-aot compiles with Native AOT. Exits with 0 if all messages end right.
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Threading.Channels;
using ClusterLog.Client;
using ClusterLog.Client.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

var builder = Host.CreateEmptyApplicationBuilder(null);
builder.Configuration["ConnectionStrings:log"] = args[0];
builder.Configuration["ClusterLog:Consumers:billing:Handler:Workers"] = "2";
builder.Configuration["ClusterLog:Consumers:billing:Handler:Retry:Backoff"] = "00:00:00.01";
var handled = Channel.CreateUnbounded<object>();
builder.AddClusterLogClient("log")
    .UseSerializer(MessageSerializer.StrictJson(ShopJson.Default))
    .Declare(cluster => cluster.Topic("orders", partitions: 1).Topic("billing.dead").Queue("mails").Queue("taxes"))
    .UseHandlerMiddleware((_, next) => next())
    .AddGroupHandler<Order, Billing>("billing", "orders")
    .AddGroupHandler<Change>("billing", "orders", (change, context) => context.SendAsync("mails", change))
    .AddQueueHandler<Order>("mails", (order, _) => handled.Writer.WriteAsync(order).AsTask())
    .AddQueueHandler<Refund>("mails", (refund, _) => handled.Writer.WriteAsync(refund).AsTask())
    .AddRequestHandler<Order, decimal>("taxes", (order, _) => Task.FromResult(order.Total / 5));
using var host = builder.Build();
await host.StartAsync();

var sender = host.Services.GetRequiredService<IMessageSender>();
var order = new Order("o1", 20, Speed.Express);
var typed = new ProducerRecord("orders") { Headers = [RecordHeader.Text(MessageTypes.Header, "order")] };
await sender.SendAsync(typed, """{"id":"o1","speed":0}""");
await sender.SendAsync(typed, """{"ID":"o1","total":20,"speed":"EXPRESS"}""");
await sender.SendAsync("orders", new Refund("o1", 5));

object[] got = [await handled.Reader.ReadAsync(), await handled.Reader.ReadAsync()];
var letter = await host.Services.GetRequiredService<ClusterLogClient>()
    .ConsumeAsync(new() { Topic = "billing.dead" }).FirstAsync();
var reason = letter.GetHeader("clusterlog.failed.reason")!;
var tax = await sender.RequestAsync<Order, decimal>("taxes", order, new() { Timeout = TimeSpan.FromMinutes(1) });
var isRefused = false;
try
{
    await sender.SendAsync<Order>("orders", new GiftOrder("o2"));
}
catch (NotSupportedException)
{
    isRefused = true;
}

await host.StopAsync();
Console.WriteLine($"{string.Join(", ", got)}; {reason}; {tax}; {isRefused}");
var isRight = got.Contains(order) && got.Contains(new Refund("o1", 5)) && reason.Contains("'total'");
return isRight && tax == 4 && isRefused ? 0 : 1;

internal enum Speed
{
    Normal,
    Express,
}

[MessageType("order")]
internal record Order(string Id, decimal Total, Speed Speed, Speed? Return = null);

internal sealed record GiftOrder(string Id) : Order(Id, 0, Speed.Normal);

[JsonDerivedType(typeof(Refund), "refund")]
internal abstract record Change(string Id);

internal sealed record Refund(string Id, decimal Amount) : Change(Id);

internal sealed class Billing : IHandler<Order>
{
    public Task HandleAsync(Order order, MessageContext context) => context.SendAsync("mails", order);
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(Order))]
[JsonSerializable(typeof(Change))]
internal sealed partial class ShopJson : JsonSerializerContext;
