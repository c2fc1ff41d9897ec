using System.Text;
using System.Text.Json.Serialization;
using System.Threading.Channels;
using ClusterLog.Client.Hosting;
using ClusterLog.Client.Testing.Tests.Outboxes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Client.Testing.Tests.Messages;

/// <summary>An application with a topic, a queue and a group of one name, and a topic for its output.</summary>
internal sealed class Service(TestCluster cluster) : IAsyncDisposable
{
    public const int TimeoutMs = 120_000;

    private readonly Channel<object> _handled = Channel.CreateUnbounded<object>();
    private readonly List<IHost> _hosts = [];

    public static CancellationToken Token => TestContext.Current.CancellationToken;

    public static HandlerOptions Quick { get; } = new() { Retry = new() { Backoff = TimeSpan.Zero } };

    public string Name { get; } = $"m{Guid.NewGuid():N}";

    public string Out => Name + "-out";

    public ClusterLogClient Client { get; } = cluster.CreateClient();

    public RecordingLoggers Logs { get; } = new();

    public Dictionary<string, string> Configuration { get; } = [];

    public Dictionary<string, string> QueueSettings { get; } = new() { ["backoff"] = "1ms" };

    public IMessageSender Sender => _hosts[^1].Services.GetRequiredService<IMessageSender>();

    public async Task<IHost> StartAsync(Action<ClusterLogBuilder> configure)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["ClusterLog:Bootstrap"] = string.Join(',', cluster.Bootstrap);
        foreach (var (key, value) in Configuration)
        {
            builder.Configuration[key] = value;
        }

        builder.Services.AddSingleton<ILoggerFactory>(Logs);
        configure(builder.AddClusterLog().Declare(resources => resources
            .Topic(Name, partitions: 1).Topic(Out, partitions: 1).Queue(Name, topic: Name, settings: QueueSettings)));
        var host = builder.Build();
        try
        {
            await host.StartAsync(Token);
        }
        catch
        {
            host.Dispose();
            throw;
        }

        _hosts.Add(host);
        return host;
    }

    /// <summary>For a host that has crashed, and cannot be stopped in order.</summary>
    public void Forget(IHost host)
    {
        _hosts.Remove(host);
        host.Dispose();
    }

    /// <summary>Without a delegate, the handler notes its messages.</summary>
    public void Handle<T>(ClusterLogBuilder builder, bool isGroup, Func<T, MessageContext, Task>? handler = null)
    {
        handler ??= (message, _) => NoteAsync(message!);
        _ = isGroup ? builder.AddGroupHandler(Name, Name, handler, Quick) : builder.AddQueueHandler(Name, handler);
    }

    public Task NoteAsync(object handled) => _handled.Writer.WriteAsync(handled).AsTask();

    public ValueTask<List<object>> HandledAsync(int count) =>
        _handled.Reader.ReadAllAsync(Token).Take(count).ToListAsync(Token);

    public Task SendAsync<T>(T message, string? key = null) => Sender.SendAsync(Name, message, key, Token);

    /// <summary>As another stack does.</summary>
    public async Task SendRawAsync(string json, string? type = null, string? key = null)
    {
        await using var producer = Client.CreateProducer();
        RecordHeader[] headers = type is null ? [] : [RecordHeader.Text("ce_type", type)];
        var record = new ProducerRecord(Name, Encoding.UTF8.GetBytes(json)) { Headers = headers };
        await producer.ProduceAsync(key is null ? record : record with { Key = Encoding.UTF8.GetBytes(key) }, Token);
    }

    public async Task<List<string>> LetterReasonsAsync(int count)
    {
        var topic = Name + ".dead";
        await Shop.UntilAsync(async () => (await Client.Admin.ListTopicsAsync(Token)).Any(one => one.Name == topic));
        return await Client.ConsumeAsync(new() { Topic = topic }, Token).Take(count)
            .Select(letter => letter.GetHeader("clusterlog.failed.exception")!).ToListAsync(Token);
    }

    /// <summary>Waits for so many records of the output, and returns all that it has then.</summary>
    public async Task<List<ConsumedRecord>> OutputAsync(int count)
    {
        await Client.ConsumeAsync(new() { Topic = Out }, Token).Take(count).CountAsync(Token);
        return await Client.ConsumeAsync(new() { Topic = Out, UntilEnd = true }, Token).ToListAsync(Token);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var host in _hosts)
        {
            await host.StopAsync();
            await ((IAsyncDisposable)host).DisposeAsync();
        }

        await Client.DisposeAsync();
        Logs.Dispose();
    }
}

[MessageType("order.place", OldNames = ["order.create"])]
public sealed record Place(string OrderId, decimal Total);

public sealed record Cancel(string OrderId, string Reason);

public sealed record Invoice(int Number);

[JsonDerivedType(typeof(Refund), "refund")]
[JsonDerivedType(typeof(Delay), "delay")]
public record OrderEvent(string Id);

public sealed record Refund(string Id, decimal Amount) : OrderEvent(Id);

public sealed record Delay(string Id, int Days) : OrderEvent(Id);
