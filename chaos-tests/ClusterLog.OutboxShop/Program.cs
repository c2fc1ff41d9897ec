// Usage: ClusterLog.OutboxShop MODE BOOTSTRAP CONNECTION_STRING
//   races    creates the tables and checks concurrent transactions
//   write    creates the tables; for each line "FIRST LAST" of its input, commits those orders and prints a line
//   relay    runs the relay
//   drain    runs the relay until the outbox is empty, and prints the seconds that took
//   handle   runs the inbox consumer
using System.Diagnostics;
using System.Globalization;
using ClusterLog.Client;
using ClusterLog.Client.EntityFrameworkCore;
using ClusterLog.Client.EntityFrameworkCore.Model;
using ClusterLog.Client.Hosting;
using ClusterLog.OutboxShop;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

var mode = args[0];
var builder = Host.CreateEmptyApplicationBuilder(null);
builder.Configuration["ClusterLog:Bootstrap"] = args[1];
builder.Logging.SetMinimumLevel(LogLevel.Warning).AddConsole(static console => console.LogToStandardErrorThreshold = 0);
builder.Services.AddDbContextPool<ShopContext>(options => options.UseNpgsql(args[2]).UseClusterLogOutbox());
var clusterLog = builder.AddClusterLog();
_ = mode switch
{
    "relay" or "drain" => clusterLog.AddOutbox<ShopContext>(new() { LeaseDuration = TimeSpan.FromSeconds(2) }),
    "races" => clusterLog.AddInboxWorker<ShopContext, Races.Handler>(Races.Queue, new() { Workers = Races.Deliveries }),
    "handle" => clusterLog.AddInboxConsumer<ShopContext, OrderHandler>(new GroupConsumerOptions
    {
        Group = "billing",
        Topics = [Topics.Deduplicated, Topics.Plain],
        InstanceId = "handler",
        CommitInterval = TimeSpan.FromSeconds(1),
    }),
    _ => clusterLog,
};

using var host = builder.Build();
await using var context = new ShopContext(host.Services.GetRequiredService<DbContextOptions<ShopContext>>());
switch (mode)
{
    case "races":
        await context.Database.EnsureCreatedAsync();
        await new Races(host).RunAsync();
        break;
    case "write":
        await context.Database.EnsureCreatedAsync();
        while (Console.ReadLine()?.Split(' ') is [var first, var last])
        {
            await new Writer(host.Services).WriteAsync(Number(first), Number(last));
            Console.WriteLine(last);
        }

        break;
    case "drain":
        await context.Set<OutboxRow>().AnyAsync();
        var start = Stopwatch.GetTimestamp();
        await host.StartAsync();
        while (await context.Set<OutboxRow>().MaxAsync(row => (long?)row.Id) is not null)
        {
            await Task.Delay(20);
        }

        Console.WriteLine(Stopwatch.GetElapsedTime(start).TotalSeconds);
        await host.StopAsync();
        break;
    default:
        await host.RunAsync();
        break;
}

static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);
